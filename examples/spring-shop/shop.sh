#!/bin/sh
# Starts one copy. Each run of fencepost starts the JVM anew, so these options make its start quick.
cd target || exit
exec java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xbatch -XX:CompileThresholdScaling=4 -XX:-UsePerfData \
    "${ARCHIVE:--XX:SharedArchiveFile=shop.jsa}" -cp 'shop-1.jar:dependency/*' shop.Shop "$@"
