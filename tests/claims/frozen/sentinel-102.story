SET NX on Redis with Sentinel, seed 102

 10.000s  An operator starts a failover at sentinel-1.
 10.004s  buyer-1 gets the lock from the master redis-1, before any replica has a copy.
 10.004s  redis-3 gets its copy of the lock.
 10.006s  buyer-1 reads the stock: 1000 left.
 10.162s  redis-3 is promoted to master by sentinel-1, and has the lock of buyer-1.
 11.797s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
 11.801s  buyer-1 gives the lock back.
 11.841s  buyer-2 gets the lock from the old master redis-1.
 11.844s  buyer-2 reads the stock: 999 left.
 13.311s  buyer-2 buys a piece, and the stock goes from 999 to 998.
 13.313s  buyer-2 gives the lock back.
