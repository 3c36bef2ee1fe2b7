RedLock on independent Redis servers, seed 102

  0.001s  The clock of redis-2 jumps back by 16 s.
  0.002s  buyer-3 gets the lock from a majority, 3 of 5 servers.
  0.005s  buyer-3 reads the stock: 1000 left.
  0.113s  buyer-1 gets only 2 of 5 servers. That is no majority, so it gives them back.
  1.105s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
  1.108s  buyer-3 gives the lock back.
  1.117s  buyer-1 gets the lock from 5 of 5 servers.
  1.122s  buyer-1 reads the stock: 999 left.
  2.201s  The clock of redis-2 is right again.
  2.225s  The lease of buyer-1 runs out on redis-2, but buyer-1 does not know it.
  2.700s  buyer-1 buys a piece, and the stock goes from 999 to 998.
  2.701s  buyer-1 gives the lock back.
