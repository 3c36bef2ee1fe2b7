// Sells the stock of a shop under the lock of redlock 4, until nothing is left.
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import Redis from "ioredis";
import Redlock from "redlock";

const lease = 5000, work = 1000; // Milliseconds.

function shop(path, method = "GET") {
  const url = process.env.SHOP_URL + path, options = { method, signal: AbortSignal.timeout(30_000) };
  return new Promise((resolve, reject) => request(url, options, resolve).on("error", reject).end()).then(text);
}

const clients = process.env.REDIS_URLS.split(",").map((url) => new Redis(url));
const redlock = new Redlock(clients);
let left;
while (left !== 0) {
  try {
    const lock = await redlock.lock("stock", lease);
    console.log("fencepost: acquired");
    try {
      left = Number(await shop("/stock"));
      if (left > 0) {
        await sleep(work);
        await shop(`/order?left=${left - 1}`, "POST");
      }
    } finally {
      console.log("fencepost: released");
      await lock.unlock();
    }
  } catch (error) {
    console.log(error.message);
  }
  await sleep(100);
}
clients.forEach((client) => client.disconnect());
