The creation whose answer is lost, seed 0

  3.018s  buyer-2 asks for the lock. The leader zk-3 waits until a majority has stored the request: 2 of 3 servers.
  3.018s  The connection between buyer-1 and zk-1, zk-2 and zk-3 breaks.
  3.019s  buyer-2 gets the lock as no. 0, the first in the queue.
  3.019s  buyer-1 joins the queue as no. 1, behind buyer-2.
  3.022s  buyer-2 reads the stock: 3 left.
  3.025s  buyer-2 buys a piece, and the stock goes from 3 to 2.
  3.026s  buyer-2 gives the lock back.
  3.614s  buyer-1 gets the lock as no. 1, the first in the queue.
  3.619s  buyer-1 reads the stock: 2 left.
  3.623s  buyer-1 buys a piece, and the stock goes from 2 to 1.
  3.626s  buyer-1 gives the lock back.
