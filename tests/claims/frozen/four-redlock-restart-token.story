RedLock on independent Redis servers, seed 0

  0.000s  The network cuts redis-4 and redis-5 (side A) off from redis-1, redis-2, redis-3, buyer-1, buyer-2 and buyer-3 (side B) for 500 ms.
  0.208s  buyer-1 gets the lock from a majority, 3 of 5 servers.
  0.208s  redis-3 crashes.
  0.211s  buyer-1 reads the stock: 1000 left. The store gives it token 1.
  0.308s  redis-3 starts again, and has forgotten the lock of buyer-1.
  0.500s  The network cut is over.
  0.516s  buyer-3 gets the lock from a majority, 3 of 5 servers, while buyer-1 still believes that it holds it.
  0.518s  buyer-3 reads the stock: 1000 left. The store gives it token 2.
  1.817s  The store refuses the order of buyer-1, because its token 1 is lower than 2.
