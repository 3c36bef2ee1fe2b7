# After python-zk/kazoo#649. In 2.8.0 a reader also waits for writers behind it, and they wait for the reader. 2.9.0 has the fix.
# Each copy looks at the stock under the read lock, and sells under the write lock. `lines` prints the two lines for writers.
import os
import sys
import time
from urllib.request import urlopen

from kazoo.client import KazooClient

say = print if "lines" in sys.argv else lambda _: None
shop = os.environ["SHOP_URL"]
zk = KazooClient(os.environ["ZOOKEEPER"])
zk.start()
while True:
    with zk.ReadLock("/stock"):
        if int(urlopen(f"{shop}/stock").read()) == 0:
            break
    with zk.WriteLock("/stock"):
        say("fencepost: acquired")
        left = int(urlopen(f"{shop}/stock").read())
        if left:
            time.sleep(0.2)  # The work.
            urlopen(f"{shop}/order?left={left - 1}", data=b"")
        say("fencepost: released")
zk.stop()
