"""Prepares a driver whose library comes from Maven."""

import shlex
import subprocess

# These save a third of the CPU time. They turn off checks and statistics of the JVM and of Netty.
QUICK = """-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:GuaranteedSafepointInterval=0 -XX:-UsePerfData
-XX:CompileThresholdScaling=20 -Dio.netty.leakDetection.level=disabled -Dio.netty.jfr.enabled=false -Dio.netty.allocator.type=unpooled"""


def project(template, artifacts):
    """Returns the pom.xml, as `fencepost new --program` writes it."""
    line = next(it for it in template.splitlines(keepends=True) if "{}" in it)
    return template.replace(line, "".join(line.format(*it.split(":")) for it in artifacts))


def with_class_archive(tried, command, folder, environment):
    """Returns the environment in which the JVM maps its classes from an archive. To load them would take most of each run."""
    listing = ["sh", "-c", f'JAVA_TOOL_OPTIONS="{QUICK} -XX:DumpLoadedClassList=classes-$FENCEPOST_COPY" exec {shlex.join(command)}']
    subprocess.run([*tried, "--faults", "none", "--repeat", "1", "--", *listing], cwd=folder, env=environment, stdout=subprocess.DEVNULL)
    archive = "-XX:SharedArchiveFile=classes.jsa"
    dump = ["java", "-Xshare:dump", "-XX:SharedClassListFile=classes-1", archive, "-cp", "target/dependency/*"]
    subprocess.run(dump, cwd=folder, check=True, stdout=subprocess.DEVNULL)
    return environment | {"JAVA_TOOL_OPTIONS": f"{QUICK} {archive}"}
