Curator's lock on ZooKeeper, seed 101

  3.000s  The network cuts buyer-3 (side A) off from store (side B) for 4.4 s.
  3.021s  buyer-3 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.022s  buyer-1 joins the queue as no. 1, behind buyer-3.
  3.022s  buyer-3 gets the lock as no. 0, the first in the queue.
  4.355s  buyer-3 sends heartbeats, which keep its session and its lock alive.
  7.400s  The network cut is over.
 10.025s  buyer-3 reads the stock: 1000 left.
 11.409s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
 11.415s  buyer-1 gets the lock as no. 1, the first in the queue.
 11.417s  buyer-1 reads the stock: 999 left.
 12.466s  buyer-1 buys a piece, and the stock goes from 999 to 998.
 12.468s  buyer-1 gives the lock back.
