RedLock on independent Redis servers, seed 100

  0.003s  buyer-1 gets the lock from a majority, 3 of 5 servers.
  0.006s  buyer-1 reads the stock: 1000 left.
  0.006s  The clock of redis-2 jumps back by 8.8 s.
  0.101s  buyer-3 gets only 2 of 5 servers. That is no majority, so it gives them back.
  1.100s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
  1.102s  buyer-1 gives the lock back.
  2.744s  buyer-3 gets the lock from 5 of 5 servers.
