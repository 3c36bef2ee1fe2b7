SET NX on Redis with Sentinel, seed 0

 10.004s  An operator starts a failover at sentinel-1.
 10.206s  redis-3 is promoted to master by sentinel-1.
 20.678s  buyer-3 gets the lock from the old master redis-1.
 20.682s  buyer-3 reads the stock: 993 left.
 21.268s  The old master redis-1 becomes a replica of redis-3, so its own grants count no more.
 21.412s  buyer-2 gets the lock from the master redis-3, while buyer-3 still believes that it holds it.
 21.415s  buyer-2 reads the stock: 993 left.
 22.382s  buyer-3 buys a piece, and the stock goes from 993 to 992.
 22.511s  The store takes the order of buyer-2 too: it sells the same piece twice.
