One Redis and whatever goes wrong, seed 246

  0.002s  buyer-1 gets the lock from redis.
  0.006s  buyer-1 reads the stock: 1 left.
  0.006s  Messages between buyer-1 and all other nodes are slow for 1 s.
  3.614s  The process of redis pauses for 1 s.
 10.014s  The lease of buyer-1 runs out on redis, but buyer-1 does not know it.
 10.082s  buyer-2 gets the lock from redis, while buyer-1 still believes that it holds it.
 10.087s  buyer-2 reads the stock: 1 left.
 10.090s  buyer-2 buys a piece, and the stock goes from 1 to 0.
 10.230s  buyer-3 gets the lock next.
 10.238s  The clock of redis jumps forward by 3600 s.
 15.238s  The clock of redis is right again.
 20.007s  The store takes the order of buyer-1 too: it has sold 2 pieces, but had 1.
