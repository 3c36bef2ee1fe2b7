The lock that is granted after the client has given up, seed 0

  0.000s  The network delays the EVALSHA from buyer-1 to redis.
  2.834s  buyer-2 gets the lock from redis.
  2.838s  buyer-2 reads the stock: 421 left.
  2.841s  buyer-2 buys a piece, and the stock goes from 421 to 420.
  2.842s  buyer-2 gives the lock back.
  2.951s  buyer-1 gets the lock from redis.
  2.953s  buyer-1 reads the stock: 417 left.
  2.957s  buyer-1 buys a piece, and the stock goes from 417 to 416.
  2.958s  buyer-1 gives the lock back.
119.982s  redis keeps the lock for buyer-1, which does not use it, and no buyer can take the lock any more.
