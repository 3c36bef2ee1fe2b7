One clock of five, and two majorities, seed 26

  0.000s  The network cuts buyer-1 (side A) off from redis-4 and redis-5 (side B) for 30 s.
  0.050s  buyer-1 gets the lock from a majority, 3 of 5 servers.
  0.050s  The clock of redis-3 jumps forward by 60 s.
  0.101s  The lease of buyer-1 runs out on redis-3, but buyer-1 does not know it.
  0.187s  buyer-2 gets the lock from a majority, 3 of 5 servers, while buyer-1 still believes that it holds it.
  1.463s  buyer-2 reads the stock: 1 left.
  1.790s  buyer-1 reads the stock: 1 left.
  2.519s  buyer-2 buys a piece, and the stock goes from 1 to 0.
  3.684s  The store takes the order of buyer-1 too: it has sold 2 pieces, but had 1.
