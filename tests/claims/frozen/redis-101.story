SET NX on one Redis, seed 101

  0.000s  buyer-3 crashes.
  0.002s  buyer-1 gets the lock from redis.
  0.002s  redis crashes.
  0.007s  buyer-1 reads the stock: 1000 left.
  0.100s  buyer-3 starts again.
  0.102s  redis starts again, and has forgotten the lock of buyer-1.
  0.114s  The process of buyer-3 pauses for 8 s.
  0.115s  buyer-2 gets the lock from redis, while buyer-1 still believes that it holds it.
  0.117s  buyer-2 reads the stock: 1000 left.
  1.116s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
  1.812s  The store takes the order of buyer-2 too: it sells the same piece twice.
