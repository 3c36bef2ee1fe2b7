SET NX on one Redis, seed 0

  0.002s  buyer-3 gets the lock from redis.
  0.007s  buyer-3 reads the stock: 1000 left, at version 0.
  0.007s  The process of buyer-3 pauses for 15 s.
  4.083s  The lease of buyer-3 runs out on redis, but buyer-3 does not know it.
  4.084s  buyer-1 gets the lock from redis, while buyer-3 still believes that it holds it.
  4.087s  buyer-1 reads the stock: 1000 left, at version 0.
  5.204s  buyer-1 buys a piece, and the stock goes from 1000 to 999. The version was still 0, and is now 1.
  5.206s  buyer-1 gives the lock back.
 14.667s  buyer-1 comes back for another piece, and gets the lock again.
 15.007s  buyer-3 wakes up, and still believes that it holds the lock.
 15.007s  The store refuses the order of buyer-3, because the version has gone from 0 to 8 since its read.
