A holder is cut off from etcd and writes on, seed 0

  1.009s  buyer-1 gets the lock from the leader etcd-1.
  1.014s  buyer-1 reads the stock: 1 left.
  1.014s  The network cuts buyer-1 (side A) off from etcd-1, etcd-2 and etcd-3 (side B) for 20 s.
  6.502s  etcd-1 ends the session of buyer-1 and takes its lock away, but buyer-1 does not know it.
  6.509s  buyer-2 gets the lock from the leader etcd-1, while buyer-1 still believes that it holds it.
  6.514s  buyer-2 reads the stock: 1 left.
 11.015s  buyer-1 buys a piece, and the stock goes from 1 to 0.
 16.514s  The store takes the order of buyer-2 too: it has sold 2 pieces, but had 1.
