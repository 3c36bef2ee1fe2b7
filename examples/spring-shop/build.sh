#!/bin/sh
# Builds the shop, and an archive of its classes. The archive makes each start quicker.
set -e
mvn -q package dependency:copy-dependencies
# Without this folder, each start leaves another one in /tmp. The next run sees it, and does not replay.
mkdir -p target/public
ARCHIVE=-XX:ArchiveClassesAtExit=shop.jsa JDK_JAVA_OPTIONS=-Dspring.context.exit=onRefresh ./shop.sh --lock=synchronized > target/archive.log
