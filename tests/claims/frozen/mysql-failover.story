A replica has no locks, seed 2

  0.003s  buyer-1 gets the lock from the master mysql-1.
  0.007s  buyer-1 reads the stock: 1 left.
  0.007s  An operator starts a failover at mysql-2.
  0.007s  mysql-2 is promoted to master, and does not have the lock of buyer-1.
  0.103s  buyer-2 gets the lock from the master mysql-2, while buyer-1 still believes that it holds it.
  0.107s  buyer-2 reads the stock: 1 left.
  1.363s  buyer-1 buys a piece, and the stock goes from 1 to 0.
  1.430s  The store takes the order of buyer-2 too: it has sold 2 pieces, but had 1.
