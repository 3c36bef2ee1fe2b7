RedLock on independent Redis servers, seed 101

  0.002s  buyer-3 gets the lock from a majority, 4 of 5 servers.
  0.002s  buyer-3 crashes.
  4.101s  The lease of buyer-3 runs out on 4 servers.
  4.157s  buyer-1 gets the lock from 5 of 5 servers.
  4.162s  buyer-1 reads the stock: 1000 left.
  6.113s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
  6.114s  buyer-1 gives the lock back.
