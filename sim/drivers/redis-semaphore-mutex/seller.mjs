// Sells the stock of a shop under the Mutex of redis-semaphore, until nothing is left.
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import Redis from "ioredis";
import { Mutex } from "redis-semaphore";

const lease = 2000, work = 5000; // Milliseconds.

function shop(path, method = "GET") {
  const url = process.env.SHOP_URL + path, options = { method, signal: AbortSignal.timeout(30_000) };
  return new Promise((resolve, reject) => request(url, options, resolve).on("error", reject).end()).then(text);
}

const client = new Redis(process.env.REDIS_URL);
let left;
while (left !== 0) {
  const lost = new AbortController();
  const mutex = new Mutex(client, "stock", { lockTimeout: lease, retryInterval: 100, onLockLost: () => lost.abort() });
  try {
    await mutex.acquire();
    console.log("fencepost: acquired");
    try {
      left = Number(await shop("/stock"));
      if (left > 0) {
        await sleep(work, null, { signal: lost.signal }); // The work stops when a renewal finds the lock lost.
        await shop(`/order?left=${left - 1}`, "POST");
      }
    } finally {
      console.log("fencepost: released");
      await mutex.release();
    }
  } catch (error) {
    console.log(error.message);
  }
  await sleep(100);
}
client.disconnect();
