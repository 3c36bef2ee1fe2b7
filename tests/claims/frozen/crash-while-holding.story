The buyer that died with the lock, seed 16

  0.001s  buyer-1 gets the lock from redis.
  0.001s  buyer-1 crashes.
 10.025s  The lease of buyer-1 runs out on redis.
 10.026s  buyer-3 gets the lock from redis.
 10.030s  buyer-3 reads the stock: 2 left.
 10.032s  buyer-3 buys a piece, and the stock goes from 2 to 1.
 10.033s  buyer-3 gives the lock back.
