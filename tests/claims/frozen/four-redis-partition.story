SET NX on one Redis, seed 0

  0.002s  buyer-3 gets the lock from redis.
  0.007s  buyer-3 reads the stock: 1000 left.
  0.007s  The network cuts buyer-3 (side A) off from store (side B) for 8 s.
  1.070s  buyer-3 sends its write. The cut blocks it, and TCP tries again after longer and longer waits.
  4.083s  The lease of buyer-3 runs out on redis, but buyer-3 does not know it.
  4.084s  buyer-1 gets the lock from redis, while buyer-3 still believes that it holds it.
  4.087s  buyer-1 reads the stock: 1000 left.
  5.204s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
  5.206s  buyer-1 gives the lock back.
  8.007s  The network cut is over.
 12.912s  buyer-2 gets the lock next.
 13.671s  The store takes the order of buyer-3 too: it sells the same piece twice.
