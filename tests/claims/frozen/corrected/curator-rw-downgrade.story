The downgrade that lets a writer in, seed 2

  3.464s  buyer-1 joins the queue as no. 7, behind buyer-2.
  3.586s  buyer-1 gets the lock as no. 7, the first in the queue, while buyer-2 still believes that it holds it.
  3.596s  buyer-1 reads the stock: 1 left.
  3.618s  buyer-1 changes the stock from 1 to 0.
  3.633s  buyer-2 reads the stock: 0 left.
  3.638s  buyer-2 reads that there are 0 left and 4 orders.
  3.638s  So a buyer sees only one half of an order.
