The same pause, with the node's transaction as a token, seed 1

  3.017s  buyer-1 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.019s  buyer-1 gets the lock as no. 0, the first in the queue, with token …303.
  3.020s  buyer-2 joins the queue as no. 1, behind buyer-1.
  4.756s  buyer-1 reads the stock: 1 left.
  4.756s  The process of buyer-1 pauses for 12 s.
 10.124s  zk-2 gets no heartbeat from buyer-1. The leader zk-3 ends the session and takes the lock away, but buyer-1 does not know it.
 10.129s  buyer-2 gets the lock as no. 1, the first in the queue, with token …304, while buyer-1 still believes that it holds it.
 11.482s  buyer-2 reads the stock: 1 left.
 13.316s  buyer-2 buys a piece, and the stock goes from 1 to 0.
 15.654s  buyer-2 comes back for another piece, and gets the lock again. The store sees its token …307.
 16.756s  buyer-1 wakes up, and still believes that it holds the lock.
 16.757s  The store refuses the order of buyer-1, because its token …303 is lower than …307.
