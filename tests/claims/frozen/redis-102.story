SET NX on one Redis, seed 102

  0.002s  buyer-3 gets the lock from redis.
  0.005s  buyer-3 reads the stock: 1000 left.
  1.750s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
  1.753s  buyer-3 gives the lock back.
  1.783s  The network cuts buyer-1 (side A) off from redis (side B) for 2 s.
  3.783s  The network cut is over.
  5.805s  buyer-2 gets the lock from redis.
  5.810s  buyer-2 reads the stock: 999 left.
  7.652s  buyer-2 buys a piece, and the stock goes from 999 to 998.
  7.655s  buyer-2 gives the lock back.
