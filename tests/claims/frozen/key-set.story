SET NX on one Redis, seed 0

  0.001s  redis crashes.
  0.002s  buyer-3 gets the lock with the last answer of redis.
  0.007s  buyer-3 reads the stock: 1000 left.
  0.101s  redis starts again, and has forgotten the lock of buyer-3.
  0.124s  buyer-2 gets the lock from redis, while buyer-3 still believes that it holds it.
  0.130s  buyer-2 reads the stock: 1000 left.
  1.071s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
  1.529s  The store takes the order of buyer-2 too: it sells the same piece twice.
