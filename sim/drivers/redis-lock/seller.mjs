// Sells the stock of a shop under the lock of redis-lock, until nothing is left.
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "redis";
import redisLock from "redis-lock";

const lease = 5000, work = 1000; // Milliseconds.

function shop(path, method = "GET") {
  const url = process.env.SHOP_URL + path, options = { method, signal: AbortSignal.timeout(30_000) };
  return new Promise((resolve, reject) => request(url, options, resolve).on("error", reject).end()).then(text);
}

const client = createClient({ url: process.env.REDIS_URL }).on("error", (error) => console.log(error.message));
await client.connect();
const lock = redisLock(client);
let left;
while (left !== 0) {
  try {
    const done = await lock("stock", lease);
    console.log("fencepost: acquired");
    try {
      left = Number(await shop("/stock"));
      if (left > 0) {
        await sleep(work);
        await shop(`/order?left=${left - 1}`, "POST");
      }
    } finally {
      console.log("fencepost: released");
      await done();
    }
  } catch (error) {
    console.log(error.message);
  }
  await sleep(100);
}
await client.disconnect();
