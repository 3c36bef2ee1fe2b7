"""Compiles pieces of Java, each in a class of its own."""

import os
import subprocess

QUICK_START = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]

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
    """Returns the class path."""
    name = "<groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version>".format
    needs = "".join(f"<dependency>{name(*it.format_map(releases).split(':'))}</dependency>" for it in ARTIFACTS)
    project = f"<modelVersion>4.0.0</modelVersion>{name('fencepost', 'cures', 0)}<dependencies>{needs}</dependencies>"
    (folder / "pom.xml").write_text(f"<project>{project}</project>")
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath"
    env = os.environ | {"MAVEN_OPTS": " ".join([*QUICK_START, os.environ.get("MAVEN_OPTS", "")])}
    subprocess.run(["mvn", "-B", "-q", goal, "-Dmdep.outputFile=jars"], cwd=folder, env=env, check=True)
    return (folder / "jars").read_text()


def javac(folder, classes, jars):
    for name, body in classes.items():
        (folder / f"{name}.java").write_text(f"{IMPORTS}class {name} {{\n{body}\n}}\n")
    command = ["javac", *(f"-J{it}" for it in QUICK_START), "-proc:none", "-cp", jars, *(f"{it}.java" for it in classes)]
    return subprocess.run(command, cwd=folder).returncode == 0


def compiles(folder, pieces, jars):
    classes = {}
    for number, (lock, library, code) in enumerate(sorted(pieces)):
        method = f"{code} void job() {{}}" if code.startswith("@") else f"void cure() throws Exception {{\n{code};}}"
        variables = VARIABLES.get(lock, VARIABLES.get(library, ""))
        classes[f"{lock.replace('-', '_')}_{number}"] = f"{COMMON} {variables}\n{method}"
    return javac(folder, classes, jars)
