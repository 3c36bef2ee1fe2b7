SET NX on one Redis, seed 0

  0.002s  buyer-3 gets the lock from redis.
  0.002s  redis crashes.
  0.007s  buyer-3 reads the stock: 1000 left.
  0.502s  redis starts again, and has forgotten the lock of buyer-3.
  0.512s  buyer-2 gets the lock from redis, while buyer-3 still believes that it holds it.
  0.516s  buyer-2 reads the stock: 1000 left.
  4.603s  The lease of buyer-2 runs out on redis, but buyer-2 does not know it.
  5.267s  buyer-1 crashes.
  5.277s  buyer-1 starts again.
 15.007s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
 15.017s  buyer-3 comes back for another piece, and gets the lock again.
 15.516s  The store takes the order of buyer-2 too: it sells the same piece twice.
