The renewal that ended at its first error, with the store's token, seed 0

  0.003s  buyer-1 gets the lock from redis.
  0.006s  buyer-1 reads the stock: 1 left. The store gives it token 1.
  6.000s  redis crashes.
  6.670s  buyer-1: a renewal of lock:stock fails, and no further one follows.
 10.000s  redis has started again, and still has the lock of buyer-1.
 20.101s  The lease of buyer-1 runs out on redis, but buyer-1 does not know it.
 21.004s  buyer-2 gets the lock from redis, while buyer-1 still believes that it holds it.
 21.007s  buyer-2 reads the stock: 1 left. The store gives it token 2.
 25.008s  The store refuses the order of buyer-1, because its token 1 is lower than 2.
