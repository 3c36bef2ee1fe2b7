// One measurement of node-redlock for libraries.py: node releases.js CASE VERSION PORT:PID...
// The servers are the caller's, at 127.0.0.1. It prints a number, or null if nothing happens in ten seconds.
const { setTimeout: sleep } = require("node:timers/promises");
const Redis = require("ioredis").default;

const [name, version, ...places] = process.argv.slice(2);
const Redlock = version === "4" ? require("redlock") : require("redlock-5").default;
const servers = places.map((place) => place.split(":").map(Number));
const clients = servers.map(([port]) => new Redis({ host: "127.0.0.1", port }).on("error", () => {}));
const signal = (count, what) => servers.slice(0, count).forEach(([, pid]) => process.kill(pid, what));
const forget = () => Promise.all(clients.slice(0, 3).map((client) => client.del("lock")));

// Milliseconds until one try has ended, with or without the lock.
async function oneTry(some) {
  const start = Date.now();
  await new Redlock(some, { retryCount: 0 }).acquire(["lock"], 2000).catch(() => {});
  return Date.now() - start;
}

// Milliseconds from the end of the validity to the abort signal.
const aborted = (trouble) =>
  new Promise((done) => {
    const end = Date.now() + 2000 - 22;
    new Redlock(clients).using(["lock"], 2000, async (abort) => {
      abort.addEventListener("abort", () => done(Date.now() - end));
      await sleep(100);
      await trouble();
      await sleep(20000);
    });
  });

const cases = {
  async "validity-after-wait"() {
    await clients[0].set("lock", "other", "PX", 1500);
    const redlock = new Redlock([clients[0]], { retryCount: 100, retryDelay: 50, retryJitter: 0 });
    return (await redlock.acquire(["lock"], 1000)).expiration - Date.now();
  },
  async "keys-after-failed-extension"() {
    const lock = await new Redlock(clients, { retryCount: 1 }).acquire(["lock"], 10000);
    await sleep(100);
    await forget();
    await lock.extend(10000).catch(() => {});
    return (await Promise.all(clients.map((client) => client.exists("lock")))).filter(Boolean).length;
  },
  async "try-with-tie"() {
    await clients[0].set("lock", "other", "PX", 500);
    return oneTry(clients.slice(0, 2));
  },
  "try-with-one-hung": () => (signal(1, "SIGSTOP"), oneTry(clients)),
  "try-with-three-hung": () => (signal(3, "SIGSTOP"), oneTry(clients)),
  "abort-with-three-empty": () => aborted(forget),
  "abort-with-three-hung": () => aborted(() => signal(3, "SIGSTOP")),
  "abort-with-three-killed": () => aborted(() => signal(3, "SIGKILL")),
};

(async () => {
  await Promise.all(clients.map((client) => client.ping()));
  console.log(JSON.stringify(await Promise.race([cases[name](), sleep(10000, null)])));
  process.exit(0);
})();
