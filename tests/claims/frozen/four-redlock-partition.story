RedLock on independent Redis servers, seed 0

  0.064s  buyer-1 gets the lock from 5 of 5 servers.
  0.068s  buyer-1 reads the stock: 1000 left.
  0.068s  The network cuts buyer-1 (side A) off from store (side B) for 8 s.
  1.673s  buyer-1 sends its write. The cut blocks it, and TCP tries again after longer and longer waits.
  4.082s  The lease of buyer-1 runs out on 5 servers, but buyer-1 does not know it.
  4.083s  buyer-2 gets the lock from 5 of 5 servers, while buyer-1 still believes that it holds it.
  4.085s  buyer-2 reads the stock: 1000 left.
  6.078s  buyer-2 buys a piece, and the stock goes from 1000 to 999.
  6.080s  buyer-2 gives the lock back.
  8.068s  The network cut is over.
 13.623s  buyer-3 gets the lock next.
 14.274s  The store takes the order of buyer-1 too: it sells the same piece twice.
