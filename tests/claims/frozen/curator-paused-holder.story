The pause that no listener hears of, seed 1

  3.020s  buyer-1 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.022s  buyer-1 gets the lock as no. 0, the first in the queue.
  3.023s  buyer-2 joins the queue as no. 1, behind buyer-1.
  4.695s  buyer-1 reads the stock: 1 left.
  4.695s  The process of buyer-1 pauses for 12 s.
 10.124s  zk-2 gets no heartbeat from buyer-1. The leader zk-3 ends the session and takes the lock away, but buyer-1 does not know it.
 10.128s  buyer-2 gets the lock as no. 1, the first in the queue, while buyer-1 still believes that it holds it.
 11.143s  buyer-2 reads the stock: 1 left.
 12.379s  buyer-2 buys a piece, and the stock goes from 1 to 0.
 13.723s  buyer-2 comes back for another piece, and gets the lock again.
 16.695s  buyer-1 wakes up, and still believes that it holds the lock.
 16.695s  The store takes the order of buyer-1 too: it has sold 2 pieces, but had 1.
