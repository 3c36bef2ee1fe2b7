// Sells the stock of a shop as the leader that redis-leader elects, until nothing is left.
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { once } from "node:events";
import Redis from "ioredis";
import Leader from "redis-leader";

const lease = 4000, wait = 200, work = 9000; // Milliseconds.

function shop(path, method = "GET") {
  const url = process.env.SHOP_URL + path, options = { method, signal: AbortSignal.timeout(30_000) };
  return new Promise((resolve, reject) => request(url, options, resolve).on("error", reject).end()).then(text);
}

const client = new Redis(process.env.REDIS_URL);
let left;
while (left !== 0) {
  const leader = new Leader(client, { ttl: lease, wait }).on("error", (error) => console.log(error.message));
  try {
    leader.elect();
    await once(leader, "elected");
    console.log("fencepost: acquired");
    try {
      left = Number(await shop("/stock"));
      if (left > 0) {
        await sleep(work);
        await shop(`/order?left=${left - 1}`, "POST");
      }
    } finally {
      console.log("fencepost: released");
      leader.stop();
    }
  } catch (error) {
    console.log(error.message);
  }
  await sleep(100);
}
client.disconnect();
