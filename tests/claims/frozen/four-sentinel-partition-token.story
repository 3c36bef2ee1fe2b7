SET NX on Redis with Sentinel, seed 0

 10.004s  The network cuts redis-1 and buyer-2 (side A) off from redis-2, redis-3, sentinel-1, sentinel-2, sentinel-3, buyer-1 and buyer-3 (side B) for 10 s.
 11.551s  The Sentinels ping redis-1 in vain, and 2 of 3 agree that it is down.
 11.603s  The Sentinels vote: 3 of 3 want sentinel-1 to lead the failover.
 11.776s  redis-3 is promoted to master by sentinel-1.
 13.380s  buyer-2 gets the lock from the old master redis-1.
 13.383s  buyer-2 reads the stock: 998 left. The store gives it token 3.
 14.092s  An earlier lock of buyer-2, which redis-3 had copied, runs out there.
 14.093s  buyer-1 gets the lock from the master redis-3, while buyer-2 still believes that it holds it.
 14.097s  buyer-1 reads the stock: 998 left. The store gives it token 4.
 15.343s  The store refuses the order of buyer-2, because its token 3 is lower than 4.
