The living node that Quartz declares failed, seed 0

 60.002s  buyer-2 gets the lock from database.
 60.002s  buyer-2 starts the job of 60.000s.
 61.451s  buyer-2 reads the stock: 1000 left.
 61.451s  The process of buyer-2 pauses for 30 s.
 82.501s  The lease of buyer-2 runs out on database, but buyer-2 does not know it.
 82.506s  buyer-1 gets the lock from database, while buyer-2 still believes that it holds it.
 82.506s  buyer-1 starts the job of 60.000s.
 84.294s  buyer-1 reads the stock: 1000 left.
 85.339s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
 87.136s  buyer-1 gives the lock back.
 91.451s  buyer-2 wakes up, and still believes that it holds the lock.
 91.451s  The store takes the order of buyer-2 too: it sells the same piece twice.
