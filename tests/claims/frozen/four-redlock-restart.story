RedLock on independent Redis servers, seed 0

  0.000s  The network cuts redis-4 and redis-5 (side A) off from redis-1, redis-2, redis-3, buyer-1, buyer-2 and buyer-3 (side B) for 500 ms.
  0.208s  buyer-1 gets the lock from a majority, 3 of 5 servers.
  0.208s  redis-3 crashes.
  0.211s  buyer-1 reads the stock: 1000 left.
  0.308s  redis-3 starts again, and has forgotten the lock of buyer-1.
  0.500s  The network cut is over.
  0.516s  buyer-3 gets the lock from a majority, 3 of 5 servers, while buyer-1 still believes that it holds it.
  0.518s  buyer-3 reads the stock: 1000 left.
  1.817s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
  1.819s  buyer-1 gives the lock back.
  2.258s  The store takes the order of buyer-3 too: it sells the same piece twice.
