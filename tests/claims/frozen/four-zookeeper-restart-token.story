Curator's lock on ZooKeeper, seed 0

  3.022s  buyer-2 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.023s  buyer-2 gets the lock as no. 0, the first in the queue, with token #1.
  3.023s  zk-1 crashes.
  3.023s  zk-2 crashes.
  3.026s  buyer-2 reads the stock: 1000 left.
  9.023s  zk-1 starts again.
  9.023s  zk-2 starts again.
  9.235s  The servers elect zk-3 as their leader. It has the lock of buyer-2 in its log.
 13.489s  buyer-2 has opened a new session. zk-3 ends the old one and takes its lock away, but buyer-2 does not know it.
 13.491s  buyer-3 gets the lock as no. 3, the first in the queue, with token #2, while buyer-2 still believes that it holds it.
 13.495s  buyer-3 reads the stock: 1000 left.
 18.026s  The store refuses the order of buyer-2, because its token #1 is lower than #2.
