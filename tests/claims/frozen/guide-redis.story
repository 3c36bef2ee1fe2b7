SET NX on one Redis, seed 0

  0.000s  The network cuts buyer-1 (side A) off from redis (side B) for 4.4 s.
  0.002s  buyer-3 gets the lock from redis.
  0.002s  redis crashes.
  0.007s  buyer-3 reads the stock: 1000 left.
  0.502s  redis starts again, and has forgotten the lock of buyer-3.
  0.512s  buyer-2 gets the lock from redis, while buyer-3 still believes that it holds it.
  0.516s  buyer-2 reads the stock: 1000 left.
  1.071s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
  2.236s  The store takes the order of buyer-2 too: it sells the same piece twice.
