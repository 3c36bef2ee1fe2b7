SET NX on Redis with Sentinel, seed 0

 10.004s  buyer-2 gets the lock from the master redis-1, after redis-3 has got a copy.
 10.004s  redis-2 gets its copy of the lock.
 10.007s  buyer-2 reads the stock: 1000 left.
 10.007s  The process of buyer-2 pauses for 15 s.
 14.085s  The lease of buyer-2 runs out on redis-1, but buyer-2 does not know it.
 14.085s  buyer-1 gets the lock from the master redis-1, while buyer-2 still believes that it holds it.
 14.089s  buyer-1 reads the stock: 1000 left.
 15.916s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
 15.917s  buyer-1 gives the lock back.
 24.849s  buyer-3 gets the lock next.
 25.007s  buyer-2 wakes up, and still believes that it holds the lock.
 25.008s  The store takes the order of buyer-2 too: it sells the same piece twice.
