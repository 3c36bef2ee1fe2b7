// Sells the stock of a shop under a Semaphore of redis-semaphore with one permit, until nothing is left.
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import Redis from "ioredis";
import { Semaphore } from "redis-semaphore";

const lease = 2000, work = 3150; // Milliseconds.

function shop(path, method = "GET") {
  const url = process.env.SHOP_URL + path, options = { method, signal: AbortSignal.timeout(30_000) };
  return new Promise((resolve, reject) => request(url, options, resolve).on("error", reject).end()).then(text);
}

const client = new Redis(process.env.REDIS_URL);
let left;
while (left !== 0) {
  const lost = new AbortController();
  const options = { lockTimeout: lease, retryInterval: 100, onLockLost: () => lost.abort() };
  const semaphore = new Semaphore(client, "stock", 1, options);
  try {
    await semaphore.acquire();
    console.log("fencepost: acquired");
    try {
      left = Number(await shop("/stock"));
      if (left > 0) {
        await sleep(work, null, { signal: lost.signal }); // The work stops when a renewal finds the lock lost.
        await shop(`/order?left=${left - 1}`, "POST");
      }
    } finally {
      console.log("fencepost: released");
      await semaphore.release();
    }
  } catch (error) {
    console.log(error.message);
  }
  await sleep(100);
}
client.disconnect();
