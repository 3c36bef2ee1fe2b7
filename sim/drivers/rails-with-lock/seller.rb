# Sells a stock under Active Record's with_lock. It needs the tables stock (id, pieces) and orders (id).

require "active_record"

WORK = 3 # Seconds.
$stdout.sync = true
ActiveRecord::Base.establish_connection(ENV.fetch("DATABASE_URL"))

class Stock < ActiveRecord::Base
  self.table_name = "stock"
end

class Order < ActiveRecord::Base
end

left = nil
until left == 0
  begin
    stock = Stock.find(1)
    stock.with_lock do
      puts "fencepost: acquired"
      left = stock.pieces
      if left > 0
        sleep WORK
        stock.update!(pieces: left - 1)
        Order.create!
      end
    ensure
      puts "fencepost: released"
    end
  rescue ActiveRecord::ActiveRecordError, PG::Error => error
    puts error.message
    ActiveRecord::Base.clear_active_connections!
  end
  sleep 0.1
end
