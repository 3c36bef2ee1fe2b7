Curator's lock on ZooKeeper, seed 102

  3.021s  buyer-2 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.022s  buyer-1 joins the queue as no. 1, behind buyer-2.
  3.024s  buyer-2 gets the lock as no. 0, the first in the queue.
  3.028s  buyer-2 reads the stock: 1000 left.
  4.356s  buyer-2 sends heartbeats, which keep its session and its lock alive.
  4.370s  buyer-2 buys a piece, and the stock goes from 1000 to 999.
  4.370s  buyer-2 gives the lock back.
  4.374s  buyer-1 gets the lock as no. 1, the first in the queue.
  4.379s  buyer-1 reads the stock: 999 left.
  5.734s  buyer-1 buys a piece, and the stock goes from 999 to 998.
  5.737s  buyer-1 gives the lock back.
