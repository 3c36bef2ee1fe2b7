The race without a lock, seed 1

  0.002s  buyer-3 reads the stock: 5 left.
  0.002s  buyer-1 reads the stock: 5 left.
  0.003s  buyer-3 buys a piece, and the stock goes from 5 to 4.
  0.005s  The store takes the order of buyer-1 too: it sells the same piece twice.
