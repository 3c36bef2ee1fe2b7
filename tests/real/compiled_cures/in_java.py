"""Compiles pieces of Java, each in a class of its own, and the drivers."""

import os
import subprocess

from drivers import DRIVERS, programs, tried

QUICK_START = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
# The driver of WriteLock takes its library from Debian.
DEBIAN = "/usr/share/java/zookeeper-recipes-lock.jar:/usr/share/java/zookeeper.jar"

# The blanks are libraries of the catalogue.
ARTIFACTS = [
    "org.redisson:redisson:{Redisson}",
    "org.apache.curator:curator-recipes:{Apache Curator}",
    "org.apache.zookeeper:zookeeper:{Apache ZooKeeper}",
    "net.javacrumbs.shedlock:shedlock-spring:{ShedLock}",
    "net.javacrumbs.shedlock:shedlock-provider-jdbc-template:{ShedLock}",
    "com.amazonaws:dynamodb-lock-client:{Amazon DynamoDB Lock Client}",
    "org.springframework.integration:spring-integration-redis:7.1.0",  # Maven does not find the catalogue's 7.1.1.
]

PACKAGES = """
java.time java.util java.util.concurrent com.amazonaws.services.dynamodbv2 org.redisson org.redisson.api org.redisson.config
org.apache.zookeeper org.apache.zookeeper.data org.apache.zookeeper.Watcher.Event org.apache.curator.framework
org.apache.curator.framework.recipes.leader org.apache.curator.framework.recipes.locks org.apache.curator.framework.state
net.javacrumbs.shedlock.core net.javacrumbs.shedlock.support net.javacrumbs.shedlock.spring.annotation
net.javacrumbs.shedlock.provider.jdbctemplate org.springframework.jdbc.core
org.springframework.data.redis.connection org.springframework.integration.redis.util
"""
IMPORTS = "".join(f"import {it}.*;\n" for it in PACKAGES.split())

# The variables of the user's program: for all locks, and by lock or else by library.
COMMON = "Thread worker; long askedAt; Duration lease; ZooKeeper zk; List<ACL> acl;"
CURATOR = "CuratorFramework client; CuratorFrameworkFactory.Builder builder;"
VARIABLES = {
    "Redisson": "RedissonClient redisson; Config config; RLock lock;",
    "redisson-fenced": "Config config; RFencedLock lock;",
    "Apache Curator": CURATOR,
    "curator-read-write": f"{CURATOR} InterProcessReadWriteLock lock;",
    "curator-leaderlatch": f"{CURATOR} LeaderLatch latch;",
    "Apache ZooKeeper": "String hosts; Watcher watcher; WatchedEvent event;",
    "ShedLock": "ExtensibleLockProvider provider; JdbcTemplate jdbc;",
    "Spring Integration": "RedisConnectionFactory connectionFactory;",
    "dynamodb-lock-client": "AmazonDynamoDBLockClientOptions.AmazonDynamoDBLockClientOptionsBuilder options;",
}


def download(folder, releases):
    """Returns one class path for all cures and drivers."""
    of_drivers = [it for driver in DRIVERS.values() for it in driver.get("maven", [])]
    return class_path(folder, dict.fromkeys([*(it.format_map(releases) for it in ARTIFACTS), *of_drivers]))


def class_path(folder, artifacts):
    name = "<groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version>".format
    needs = "".join(f"<dependency>{name(*it.split(':'))}</dependency>" for it in artifacts)
    project = f"<modelVersion>4.0.0</modelVersion>{name('fencepost', 'cures', 0)}<dependencies>{needs}</dependencies>"
    (folder / "pom.xml").write_text(f"<project>{project}</project>")
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath"
    env = os.environ | {"MAVEN_OPTS": " ".join([*QUICK_START, os.environ.get("MAVEN_OPTS", "")])}
    subprocess.run(["mvn", "-B", "-q", goal, "-Dmdep.outputFile=jars", "-DexcludeGroupIds=ch.qos.logback"], cwd=folder, env=env, check=True)
    return (folder / "jars").read_text()


def compile_files(folder, files, jars):
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    command = ["javac", *(f"-J{it}" for it in QUICK_START), "-proc:none", "-cp", jars, *files]
    return subprocess.run(command, cwd=folder).returncode == 0


def sources(classes):
    return {f"{name}.java": f"{IMPORTS}class {name} {{\n{body}\n}}\n" for name, body in classes.items()}


def javac(folder, classes, jars):
    return compile_files(folder, sources(classes), jars)


def compiles(folder, pieces, jars):
    classes = {}
    for number, (lock, library, code) in enumerate(sorted(pieces)):
        method = f"{code} void job() {{}}" if code.startswith("@") else f"void cure() throws Exception {{\n{code};}}"
        variables = VARIABLES.get(lock, VARIABLES.get(library, ""))
        classes[f"{lock.replace('-', '_')}_{number}"] = f"{COMMON} {variables}\n{method}"
    files = sources(classes)
    for lock, text in programs(".java").items():
        package = lock.replace("-", "_")
        files[f"{package}/Seller.java"] = f"package {package}; {text}"
    return compile_files(folder, files, f"{jars}:{DEBIAN}")


def command(jars, main):
    return ["java", *QUICK_START, "-Xmx128m", "-Xbatch", "-XX:CompileThresholdScaling=20", "-cp", f".:{jars}", main]


def replay(folder, jars):
    """Pauses the compiled driver of Redisson in two runs. Returns what is wrong."""
    answers = [tried(folder, "--faults pause --stock 3", command(jars, "redisson.Seller")) for _ in range(2)]
    first, second = ((it["level"], it["digest"]) for it in answers)
    print(f"Redisson under a pause: {first}, {second}")
    return [] if first == second and first[0] == "loses-data" else ["Redisson has to lose data twice, with one digest"]
