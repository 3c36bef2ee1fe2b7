The sequence number that began at 0 again, seed 0

  3.021s  buyer-1 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.022s  buyer-1 gets the lock as no. 0, the first in the queue, with token 0.
  3.027s  buyer-1 reads the stock: 1 left.
  3.027s  The process of buyer-1 pauses for 15 s.
 13.989s  zk-2 gets no heartbeat from buyer-1. The leader zk-3 ends the session and takes the lock away, but buyer-1 does not know it.
 18.027s  buyer-1 wakes up, and still believes that it holds the lock.
 65.018s  buyer-2 gets the lock as no. 0, the first in the queue, with token 0, while buyer-1 still believes that it holds it.
 65.021s  buyer-2 reads the stock: 1 left.
 73.028s  buyer-1 buys a piece, and the stock goes from 1 to 0.
 73.032s  buyer-1 learns that /locks/stock was no longer its own.
135.021s  Token 0 is not lower than 0, so the store takes the order of buyer-2 too: it has sold 2 pieces, but had 1.
