Curator's lock on ZooKeeper, seed 5

  3.019s  The process of zk-1 pauses for 20 s.
  6.351s  buyer-1 gets the lock as no. 2, the first in the queue.
  6.351s  The process of buyer-1 pauses for 20 s.
 10.934s  zk-2 gets no heartbeat from buyer-1. The leader zk-3 ends the session and takes the lock away, but buyer-1 does not know it.
 24.916s  buyer-3 joins the queue as no. 13, behind buyer-2.
 26.346s  buyer-3 gets the lock as no. 13, the first in the queue, while buyer-1 still believes that it holds it.
 26.350s  buyer-3 reads the stock: 988 left.
 26.351s  buyer-1 wakes up, and still believes that it holds the lock.
 26.353s  buyer-1 reads the stock: 988 left.
 27.561s  buyer-3 buys a piece, and the stock goes from 988 to 987.
 27.566s  buyer-2 gets the lock next.
 28.088s  The store takes the order of buyer-1 too: it sells the same piece twice.
