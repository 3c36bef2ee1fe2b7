RedLock on independent Redis servers, seed 11

  2.055s  The process of redis-3 pauses for 6 s.
  2.152s  buyer-3 gets the lock from a majority, 4 of 5 servers.
  2.152s  The process of buyer-3 pauses for 8 s.
  4.061s  redis-3 crashes.
  6.147s  The lease of buyer-3 runs out on 4 servers, but buyer-3 does not know it.
  9.636s  buyer-1 gets the lock from a majority, 4 of 5 servers, while buyer-3 still believes that it holds it.
  9.639s  buyer-1 reads the stock: 997 left.
 10.152s  buyer-3 wakes up, and still believes that it holds the lock.
 10.154s  buyer-3 reads the stock: 997 left.
 11.477s  buyer-1 buys a piece, and the stock goes from 997 to 996.
 11.494s  buyer-2 gets the lock next.
 11.829s  The store takes the order of buyer-3 too: it sells the same piece twice.
