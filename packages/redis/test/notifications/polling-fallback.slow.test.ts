import { connect, createServer, type Socket } from "node:net";
import { portion, Stopwatch } from "@dlock/conformance";
import type { RedisClient } from "@dlock/redis";
import type { StartedRedis } from "@dlock/testbed";
import { acquireClaim, assertFasterThan, deadlineIn, name, until } from "@dlock/testbed/kit";
import { Redis as Redis5 } from "ioredis-5";
import { Redis as Valkey } from "iovalkey";
import { createClient as createOldestClient } from "redis-client-6.3";
import { expect, onTestFinished, test } from "vitest";
import { start } from "../own-server.js";
import { opener } from "../side.js";

const openAt = opener((close) => onTestFinished(close));
type Side = ReturnType<typeof openAt>;

// The compiler needs ten seconds to infer this type.
const libraries = Object.entries<(url: string) => string | RedisClient>({
  ioredis: (url: string) => url,
  "node-redis": (url: string) => `${url}?driver=node-redis`,
  "ioredis 5": (url: string) => new Redis5(url, { lazyConnect: true }),
  "node-redis 6.3": (url: string) => createOldestClient({ url }),
  iovalkey: (url: string) => new Valkey(url, { lazyConnect: true }),
});

/** Defines a test with one of the client libraries, and with each of them under `DLOCK_TEST_ALL=1`. */
function withLibraries(title: string, run: (open: (url: string) => Side) => Promise<void>): void {
  for (const [place, [library, way]] of libraries.entries()) {
    if (portion(place, libraries.length)(title)) test(`${library}: ${title}`, () => run((url) => openAt(way(url))));
  }
}

/** In ms. A claim that relies on notifications does not poll before 2,500 ms. */
const prompt = 1_500;

/** Returns a URL that leads to the server. `pass` gets what clients send, and returns what goes on; `undefined`: nothing more does on this connection. */
async function proxy(redis: StartedRedis, pass: (sent: string) => string | undefined): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const upstream = connect(redis.port, "127.0.0.1");
    let isSilent = false;
    for (const socket of [client, upstream]) {
      sockets.add(socket);
      socket.on("error", () => {}).on("close", () => [client, upstream].forEach((one) => one.destroy()));
    }
    client.on("data", (data) => {
      const sent = isSilent ? undefined : pass(data.toString("latin1"));
      isSilent = sent === undefined;
      if (sent !== undefined) upstream.write(sent, "latin1");
    });
    upstream.on("data", (data) => isSilent || client.write(data));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const { port } = server.address() as { readonly port: number };
  return `redis://127.0.0.1:${port}`;
}

/** The lock goes from the holder to two waiters, one after the other. */
async function handOver(holder: Side, waiters: readonly [Side, Side]): Promise<void> {
  const key = name();
  let held = holder.claim(key);
  await acquireClaim(held);
  const claims = waiters.map((side) => side.claim(key));
  for (const claim of claims) expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
  for (const claim of claims) {
    const won = acquireClaim(claim, 10_000);
    const watch = new Stopwatch();
    await held.release();
    await won;
    assertFasterThan(await watch.elapsed(), prompt);
    held = claim;
  }
  await held.release();
}

const warned = (side: Side, reason: RegExp) =>
  until(() => side.notices.some(({ code, message }) => code === "NO_CHANNEL" && reason.test(message)));

withLibraries("if clients may publish but scripts may not, waiters poll and get a warning", async (open) => {
  const redis = await start({ "rename-command": ["PUBLISH", "PUBLISX"] });
  const url = await proxy(redis, (sent) => sent.replaceAll(/publish\r\n/gi, "publisx\r\n"));
  const sides = [open(url), open(url), open(url)] as const;
  await handOver(sides[0], [sides[1], sides[2]]);
  for (const side of sides) await warned(side, /[Uu]nknown.*command/);
});

withLibraries(
  "waiters poll and get a warning while a holder may not publish, and stop polling once it may",
  async (open) => {
    const redis = await start();
    await redis.client.acl("SETUSER", "mute", "reset", "on", ">secret", "~*", "&*", "+@all", "-publish");
    const mute = open(redis.url.replace("//", "//mute:secret@"));
    const others = [open(redis.url), open(redis.url)] as const;
    await handOver(mute, others);
    for (const side of [mute, ...others]) await warned(side, /\+publish/);
  },
);

withLibraries("where a proxy answers commands, but no subscription, claims poll, and hear why", async (open) => {
  const redis = await start();
  const url = await proxy(redis, (sent) => (/\r\nsubscribe\r\n/i.test(sent) ? undefined : sent));
  const waiters = [open(url), open(url)] as const;
  await handOver(open(redis.url), waiters);
  const key = name();
  await acquireClaim(open(redis.url).claim(key));
  for (const side of waiters) {
    expect(await side.claim(key).tryAcquire(deadlineIn())).toBeUndefined();
    await warned(side, /SUBSCRIBE/);
  }
});

withLibraries("a silently dropped subscription is detected and restored while claims wait", async (open) => {
  const redis = await start();
  let isDead = false;
  const url = await proxy(redis, (sent) => {
    // Only a subscriber sends nothing but a PING.
    return isDead && /^\*1\r\n\$4\r\nping\r\n$/i.test(sent) ? undefined : sent;
  });
  const [holder, waiter] = [open(redis.url), open(url)];
  const key = name();
  const held = holder.claim(key);
  await acquireClaim(held);
  const claim = waiter.claim(key);
  expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
  const won = acquireClaim(claim, 20_000);
  isDead = true;
  await warned(waiter, /dropped/);
  isDead = false;
  const watch = new Stopwatch();
  await held.release();
  await won;
  assertFasterThan(await watch.elapsed(), prompt);
});
