The holder that hears of its cut too late, seed 0

  1.013s  buyer-1 gets the lock from the leader consul-1.
  1.013s  The network cuts buyer-1 (side A) off from buyer-2, consul-1, consul-2 and consul-3 (side B) for 45 s.
  1.018s  buyer-1 reads the stock: 1 left.
  6.587s  consul-1 ends the session of buyer-1 and takes its lock away, but buyer-1 does not know it.
 21.609s  buyer-2 gets the lock from the leader consul-1, while buyer-1 still believes that it holds it.
 21.612s  buyer-2 reads the stock: 1 left.
 31.019s  buyer-1 buys a piece, and the stock goes from 1 to 0.
 46.013s  The network cut is over.
 51.613s  The store takes the order of buyer-2 too: it has sold 2 pieces, but had 1.
