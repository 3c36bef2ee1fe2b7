Curator's lock on ZooKeeper, seed 0

  3.022s  buyer-2 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.023s  buyer-3 joins the queue as no. 1, behind buyer-2.
  3.023s  buyer-2 gets the lock as no. 0, the first in the queue, with token …309.
  3.023s  The network cuts buyer-2 (side A) off from zk-1, zk-2, zk-3, buyer-1 and buyer-3 (side B) for 8 s.
  3.026s  buyer-2 reads the stock: 1000 left.
  7.489s  zk-3 gets no heartbeat from buyer-2. It ends the session and takes the lock away, but buyer-2 does not know it.
  7.491s  buyer-3 gets the lock as no. 1, the first in the queue, with token …310, while buyer-2 still believes that it holds it.
  7.496s  buyer-3 reads the stock: 1000 left.
 11.023s  The network cut is over.
 18.026s  The store refuses the order of buyer-2, because its token …309 is lower than …310.
