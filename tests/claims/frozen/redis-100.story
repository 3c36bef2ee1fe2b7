SET NX on one Redis, seed 100

  0.000s  The process of redis pauses for 4.4 s.
  4.401s  buyer-1 gets the lock from redis.
  4.405s  buyer-1 reads the stock: 1000 left.
  4.415s  The network cuts buyer-3 (side A) off from redis (side B) for 2 s.
  6.069s  buyer-1 buys a piece, and the stock goes from 1000 to 999.
  6.070s  buyer-1 gives the lock back.
  6.094s  buyer-1 comes back for another piece, and gets the lock again.
  6.415s  The network cut is over.
  7.571s  buyer-2 gets the lock from redis.
  7.574s  buyer-2 reads the stock: 998 left.
  8.405s  store crashes.
  8.622s  buyer-2 gives the lock back.
