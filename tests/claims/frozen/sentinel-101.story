SET NX on Redis with Sentinel, seed 101

 10.000s  The network cuts buyer-3 (side A) off from redis-1, redis-2, redis-3, sentinel-1, sentinel-2 and sentinel-3 (side B) for 2 s.
 10.004s  buyer-2 gets the lock from the master redis-1, before any replica has a copy.
 10.004s  An operator starts a failover at sentinel-1.
 10.004s  redis-2 gets its copy of the lock.
 10.006s  buyer-2 reads the stock: 1000 left.
 10.251s  redis-3 is promoted to master by sentinel-1, and has the lock of buyer-2.
 11.705s  buyer-2 buys a piece, and the stock goes from 1000 to 999.
 11.730s  buyer-1 gets the lock from the old master redis-1.
 11.734s  buyer-1 reads the stock: 999 left.
 12.000s  The network cut is over.
 13.597s  buyer-1 buys a piece, and the stock goes from 999 to 998.
 13.600s  buyer-1 gives the lock back.
