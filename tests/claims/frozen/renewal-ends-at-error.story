The renewal that ended at its first error, seed 0

  0.003s  buyer-1 gets the lock from redis.
  0.006s  buyer-1 reads the stock: 1 left.
  6.000s  redis crashes.
  6.670s  buyer-1: a renewal of lock:stock fails, and no further one follows.
 10.000s  redis has started again, and still has the lock of buyer-1.
 20.101s  The lease of buyer-1 runs out on redis, but buyer-1 does not know it.
 21.004s  buyer-2 gets the lock from redis, while buyer-1 still believes that it holds it.
 21.007s  buyer-2 reads the stock: 1 left.
 25.008s  buyer-1 buys a piece, and the stock goes from 1 to 0.
 25.014s  buyer-1 learns that lock:stock was no longer its own.
 46.008s  The store takes the order of buyer-2 too: it has sold 2 pieces, but had 1.
