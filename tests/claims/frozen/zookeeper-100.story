Curator's lock on ZooKeeper, seed 100

  3.000s  The process of zk-3 pauses for 2.75 s.
  5.669s  The servers elect zk-2 as their leader.
  5.804s  buyer-2 asks for the lock. The leader zk-2 waits until a majority has stored the request: 2 of 3 servers.
  5.805s  buyer-2 gets the lock as no. 0, the first in the queue.
  5.808s  buyer-2 reads the stock: 1000 left.
  5.894s  buyer-1 joins the queue as no. 1, behind buyer-2.
  7.139s  buyer-2 sends heartbeats, which keep its session and its lock alive.
  7.600s  buyer-2 buys a piece, and the stock goes from 1000 to 999.
  7.606s  buyer-1 gets the lock as no. 1, the first in the queue.
  7.611s  buyer-1 reads the stock: 999 left.
  9.526s  buyer-1 buys a piece, and the stock goes from 999 to 998.
  9.528s  buyer-1 gives the lock back.
