The dead client at the head of the queue, seed 2

  0.002s  buyer-1 gets the lock from redis.
  0.102s  buyer-2 crashes.
  0.157s  buyer-1 reads the stock: 3 left.
  0.354s  buyer-1 buys a piece, and the stock goes from 3 to 2.
  0.494s  buyer-1 gives the lock back.
  7.999s  No buyer can take the lock any more.
