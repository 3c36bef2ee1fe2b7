SET NX on one Redis, seed 0

  0.002s  buyer-3 gets the lock from redis.
  0.007s  buyer-3 reads the stock: 1000 left. The store gives it token 1.
  0.007s  redis crashes.
  0.107s  redis starts again, and has forgotten the lock of buyer-3.
  0.254s  buyer-2 gets the lock from redis, while buyer-3 still believes that it holds it.
  0.259s  buyer-2 reads the stock: 1000 left. The store gives it token 2.
  1.071s  The store refuses the order of buyer-3, because its token 1 is lower than 2.
