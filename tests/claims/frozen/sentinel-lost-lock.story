The lock that no replica had, seed 27

 10.004s  buyer-2 gets the lock from the master redis-1, before any replica has a copy.
 10.004s  redis-1 loses power.
 10.004s  The copy of the lock does not reach redis-2 or redis-3.
 15.548s  The Sentinels ping redis-1 in vain, and 2 of 3 agree that it is down.
 15.600s  The Sentinels vote: 3 of 3 want sentinel-1 to lead the failover.
 15.790s  redis-3 is promoted to master by sentinel-1, and does not have the lock of buyer-2.
 16.504s  buyer-1 gets the lock from the master redis-3, while buyer-2 still believes that it holds it.
 19.123s  buyer-2 reads the stock: 1 left.
 26.382s  buyer-1 reads the stock: 1 left.
 28.133s  buyer-2 buys a piece, and the stock goes from 1 to 0.
 35.492s  The store takes the order of buyer-1 too: it has sold 2 pieces, but had 1.
