use redis::{Commands, RedisResult};

pub fn client() -> redis::Client {
    redis::Client::open(std::env::var("REDIS_URL").unwrap()).unwrap()
}

pub fn fill_stock() -> RedisResult<()> {
    client().mset(&[("stock", 100), ("sold", 0)])
}

pub fn check_books() {
    let (left, sold): (u32, u32) = client().mget(&["stock", "sold"]).unwrap();
    assert_eq!(left + sold, 100, "{sold} sold, {left} left");
}
