SET NX on Redis with Sentinel, seed 100

 10.006s  buyer-3 gets the lock from the master redis-1, after 2 replicas have got a copy.
 10.009s  buyer-3 reads the stock: 1000 left.
 11.009s  An operator starts a failover at sentinel-2.
 11.194s  redis-3 is promoted to master by sentinel-2, and has the lock of buyer-3.
 11.224s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
 14.009s  The process of redis-2 pauses for 1.5 s.
 14.101s  The lease of buyer-3 runs out on redis-3, but buyer-3 does not know it.
 14.204s  buyer-3 comes back for another piece, and gets the lock again.
 16.055s  buyer-2 gets the lock from the old master redis-1.
 16.059s  buyer-2 reads the stock: 996 left.
 17.647s  buyer-2 buys a piece, and the stock goes from 996 to 995.
 17.649s  buyer-2 gives the lock back.
