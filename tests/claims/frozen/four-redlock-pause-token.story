RedLock on independent Redis servers, seed 0

  0.064s  buyer-1 gets the lock from 5 of 5 servers.
  0.068s  buyer-1 reads the stock: 1000 left. The store gives it token 1.
  0.068s  The process of buyer-1 pauses for 15 s.
  4.082s  The lease of buyer-1 runs out on 5 servers, but buyer-1 does not know it.
  4.083s  buyer-2 gets the lock from 5 of 5 servers, while buyer-1 still believes that it holds it.
  4.085s  buyer-2 reads the stock: 1000 left. The store gives it token 2.
  6.078s  buyer-2 buys a piece, and the stock goes from 1000 to 999.
  6.080s  buyer-2 gives the lock back.
 13.625s  buyer-3 gets the lock next. The store issues its token 8.
 15.068s  buyer-1 wakes up, and still believes that it holds the lock.
 15.068s  The store refuses the order of buyer-1, because its token 1 is lower than 8.
