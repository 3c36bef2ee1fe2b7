The holder that paused, with a version column, seed 2

  0.002s  buyer-1 gets the lock from redis.
  0.008s  buyer-1 reads the stock: 1 left, at version 0.
  0.008s  The process of buyer-1 pauses for 15 s.
 10.101s  The lease of buyer-1 runs out on redis, but buyer-1 does not know it.
 10.103s  buyer-2 gets the lock from redis, while buyer-1 still believes that it holds it.
 10.106s  buyer-2 reads the stock: 1 left, at version 0.
 10.107s  buyer-2 buys a piece, and the stock goes from 1 to 0. The version was still 0, and is now 1.
 10.108s  buyer-2 gives the lock back.
 15.008s  buyer-1 wakes up, and still believes that it holds the lock.
 15.008s  The store refuses the order of buyer-1, because the version has gone from 0 to 1 since its read.
