Curator's lock on ZooKeeper, seed 0

  3.022s  buyer-2 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.023s  buyer-3 joins the queue as no. 1, behind buyer-2.
  3.023s  buyer-2 gets the lock as no. 0, the first in the queue, with token …309.
  3.026s  buyer-2 reads the stock: 1000 left.
  3.026s  The process of buyer-2 pauses for 15 s.
  7.489s  zk-2 gets no heartbeat from buyer-2. The leader zk-3 ends the session and takes the lock away, but buyer-2 does not know it.
  7.491s  buyer-3 gets the lock as no. 1, the first in the queue, with token …310, while buyer-2 still believes that it holds it.
  7.496s  buyer-3 reads the stock: 1000 left.
  8.539s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
 17.141s  buyer-1 gets the lock next. The store sees its token …324.
 18.026s  buyer-2 wakes up, and still believes that it holds the lock.
 18.026s  The store refuses the order of buyer-2, because its token …309 is lower than …324.
