SET NX on Redis with Sentinel, seed 3

 10.004s  buyer-1 gets the lock from the master redis-1, after redis-2 has got a copy.
 10.004s  The network cuts redis-1 and buyer-2 (side A) off from redis-2, redis-3, sentinel-1, sentinel-2, sentinel-3, buyer-1 and buyer-3 (side B) for 1 ms.
 10.005s  The network cut is over.
 10.007s  buyer-1 reads the stock: 1000 left.
 10.007s  An operator starts a failover at sentinel-3.
 10.009s  redis-1 crashes.
 10.126s  redis-2 is promoted to master by sentinel-3, and has the lock of buyer-1.
 10.509s  redis-1 starts again, and has forgotten the lock of buyer-1.
 10.530s  buyer-3 gets the lock from the old master redis-1, while buyer-1 still believes that it holds it.
 10.534s  buyer-3 reads the stock: 1000 left.
 11.540s  buyer-3 buys a piece, and the stock goes from 1000 to 999.
 11.602s  The store takes the order of buyer-1 too: it sells the same piece twice.
