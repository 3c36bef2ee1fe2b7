A slot that stays between two masters, seed 0

 10.004s  buyer-2 gets the lock from the master redis-2, after redis-5 has got a copy.
 12.605s  buyer-2 reads the stock: 6 left.
 14.004s  operator crashes.
 15.080s  buyer-2 buys a piece, and the stock goes from 6 to 5.
 17.205s  buyer-2 gives the lock back.
239.971s  No buyer can take the lock any more.
