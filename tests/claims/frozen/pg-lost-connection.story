The lock ends with its connection, seed 2

  0.003s  buyer-1 gets the lock from postgres-1.
  0.003s  The connection between buyer-1 and postgres-1 breaks.
  0.003s  postgres-1 ends the session of buyer-1 and takes its lock away, but buyer-1 does not know it.
  0.004s  buyer-2 gets the lock from postgres-1, while buyer-1 still believes that it holds it.
  0.864s  buyer-2 reads the stock: 1 left.
  0.897s  buyer-1 reads the stock: 1 left.
  1.285s  buyer-2 buys a piece, and the stock goes from 1 to 0.
  1.457s  buyer-2 gives the lock back.
  1.501s  buyer-2 comes back for another piece, and gets the lock again.
  1.870s  The store takes the order of buyer-1 too: it has sold 2 pieces, but had 1.
