// Measures the load that one process with many waiters puts on a server that is down, or on a Redis server that cannot
// notify it. Also measures how many locks a process loses when its database allows only one connection.
//   pnpm --filter bench outage [seconds]
import { createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { startPostgres, startRedis } from "@dlock/testbed";

const [seconds = "4"] = process.argv.slice(2);
const span = 1_000 * Number(seconds);
/** Long enough, in ms, for the backoff to reach its maximum. */
const settling = 3_000;

for (const backend of ["redis:", "postgres:", "mysql:", "zookeeper:"]) {
  for (const [keys, clients] of [
    [1, 1],
    [1_000, 1],
    [1_000, 20],
  ]) {
    await away(backend, keys, clients);
  }
}
const polls = [300, 3_000];
for (const keys of polls) await moved(keys);
for (const keys of polls) await untold(keys);
for (const keys of [100, 400]) await short(keys);

/** Simulates a server that closes every connection immediately. */
async function away(backend, keys, clients) {
  let connections = 0;
  const server = createServer((socket) => {
    connections++;
    socket.on("error", () => {}).destroy();
  }).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  const url = `${backend}//127.0.0.1:${server.address().port}${backend.endsWith("sql:") || backend === "postgres:" ? "/app" : ""}`;
  const locks = await openAll(url, clients, { backendTimeout: 60_000 });
  const stop = waitFor(keys, locks);
  const { rate, busy } = await during(() => connections);
  console.log(
    `${backend} away, ${keys} waiting keys of ${clients} clients: ${rate} connections a second, ${busy} % of a core`,
  );
  await stop();
  server.close();
}

/** Simulates a failover: the address leads to a new primary, and the old one keeps its connections as a replica. */
async function moved(keys) {
  const [before, after] = [await startRedis({ appendonly: "no" }), await startRedis({ appendonly: "no" })];
  const link = await before.link();
  const [holder, waiter] = await openAll(link.url, 2);
  await hold(keys, holder);
  // The waiter stays subscribed on the server that it was connected to at its first wait.
  const stopFirst = new AbortController();
  // Its signal aborts this call.
  const first = waiter.acquire("bench-0", { signal: stopFirst.signal }).catch(() => {});
  await until(async () => (await waitingAt(before)) === 1);
  await after.client.replicaof(before.host, before.port);
  await until(async () => (await after.info("replication")).master_link_status === "up");
  link.moveTo(after.port);
  await after.client.replicaof("NO", "ONE");
  await before.client.replicaof(after.host, after.port);
  const stop = waitFor(keys, [waiter]);
  await until(async () => (await waitingAt(after)) === keys);
  stopFirst.abort();
  await first;
  await report("the address has moved", keys, after);
  await stop();
  await holder.close({ grace: 0 });
  await Promise.all([before.stop(), after.stop()]);
}

/** The waiters' user has no permission to subscribe. */
async function untold(keys) {
  const redis = await startRedis({ appendonly: "no" });
  await redis.client.acl("SETUSER", "mute", "reset", "on", ">secret", "~*", "+@all", "-subscribe");
  const [holder] = await openAll(redis.url, 1);
  const [waiter] = await openAll(redis.url.replace("//", "//mute:secret@"), 1);
  await hold(keys, holder);
  const stop = waitFor(keys, [waiter]);
  await until(async () => (await waitingAt(redis)) === keys);
  await report("without the right to subscribe", keys, redis);
  await stop();
  await holder.close({ grace: 0 });
  await redis.stop();
}

/** The holder's role is limited to one connection. */
async function short(keys) {
  const postgres = await startPostgres();
  for (const statement of [
    "CREATE ROLE app LOGIN PASSWORD 'x' CONNECTION LIMIT 1",
    "GRANT ALL ON SCHEMA public TO app",
  ]) {
    await postgres.query(statement);
  }
  const url = postgres.url.replace(/\/\/[^@]*@/, "//app:x@");
  const [locks] = await openAll(url, 1, { ttl: 3_000 });
  const held = await Promise.allSettled(
    Array.from({ length: keys }, (_, place) => locks.acquire(`bench-${place}`, { waitTimeout: 15_000 })),
  );
  await sleep(6_000);
  const locked = held.flatMap(({ value }) => value ?? []);
  const lost = locked.filter(({ signal }) => signal.aborted).length;
  console.log(`one connection for ${keys} keys: ${locked.length} acquired, ${lost} of them lost in 6 s`);
  await locks.close({ grace: 0 });
  await postgres.stop();
}

function openAll(url, count, options = {}) {
  return Promise.all(
    Array.from({ length: count }, () => createLocks(url, { ttl: 600_000, on: { warning: () => {} }, ...options })),
  );
}

function hold(keys, locks) {
  return Promise.all(Array.from({ length: keys }, (_, place) => locks.acquire(`bench-${place}`)));
}

function waitFor(keys, locks) {
  const stop = new AbortController();
  const { signal } = stop;
  // Their signal aborts these calls.
  const waits = Array.from({ length: keys }, (_, place) =>
    locks[place % locks.length].acquire(`bench-${place}`, { signal }).catch(() => {}),
  );
  return async () => {
    stop.abort();
    await Promise.all(waits);
    await Promise.all(locks.map((one) => one.close({ grace: 0 })));
  };
}

async function waitingAt(redis) {
  return (await redis.client.keys("{*}?dlock:queue:*")).length;
}

async function report(title, keys, redis) {
  const scripts = async () => Number(/calls=(\d+)/.exec((await redis.info("commandstats")).cmdstat_evalsha)?.[1] ?? 0);
  const { rate, busy } = await during(scripts);
  console.log(`${title}, ${keys} waiting keys: ${rate} scripts a second, ${busy} % of a core`);
}

/** Measures a counter's growth per second, and this process's CPU usage meanwhile. */
async function during(count) {
  await sleep(settling);
  const [before, cpu, since] = [await count(), process.cpuUsage(), performance.now()];
  await sleep(span);
  const { user, system } = process.cpuUsage(cpu);
  const passed = performance.now() - since;
  return {
    rate: ((1_000 * ((await count()) - before)) / passed).toFixed(1),
    busy: Math.round((user + system) / passed / 10),
  };
}

async function until(condition) {
  for (const end = performance.now() + 60_000; !(await condition()); await sleep(50)) {
    if (performance.now() > end) throw new Error(`not within a minute: ${condition}`);
  }
}
