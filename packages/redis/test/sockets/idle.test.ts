import { readFile } from "node:fs/promises";
import { redisProvider } from "@dlock/redis";
import { CertificateAuthority, redisTls } from "@dlock/testbed";
import { acquireClaim, name } from "@dlock/testbed/kit";
import { Redis } from "ioredis";
import { Redis as Redis5 } from "ioredis-5";
import { Redis as Redis53 } from "ioredis-5.3";
import { Redis as Valkey } from "iovalkey";
import { createClient } from "redis";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { ReplyTimer } from "../../src/client/sockets/reply-timer.js";
import { start } from "../own-server.js";
import { opener } from "../side.js";

const open = opener((close) => onTestFinished(close));
afterEach(() => void vi.useRealTimers());

const lazy = { lazyConnect: true };
const ways: Readonly<Record<string, (port: number) => Parameters<typeof redisProvider>[0]>> = {
  "ioredis, by a URL": (port) => ({ url: `redis://127.0.0.1:${port}` }),
  "node-redis, by a URL": (port) => ({ url: `redis://127.0.0.1:${port}?driver=node-redis` }),
  "a client of ioredis 6": (port) => new Redis({ port, ...lazy }),
  "a client of ioredis 5": (port) => new Redis5({ port, ...lazy }),
  "a client of ioredis 5.3": (port) => new Redis53({ port, ...lazy }),
  "a client of iovalkey": (port) => new Valkey({ port, ...lazy }),
  "a client of node-redis 6 that wants none": (port) => createClient({ socket: { port, keepAlive: false } }),
};

test.runIf(process.platform === "linux").each(Object.entries(ways))(
  "an idle connection sends a TCP keepalive every ten seconds, with %s",
  async (_, way) => {
    const redis = await start();
    await acquireClaim(open(way(redis.port) as never).claim(name()));
    expect(Math.min(...(await keepAliveSeconds(redis.port)))).toBeLessThanOrEqual(10);
  },
);

const secureWays: Readonly<Record<string, (port: number, ca: string) => Parameters<typeof redisProvider>[0]>> = {
  "ioredis, by a URL": (port, ca) => ({ url: `rediss://127.0.0.1:${port}`, tls: { ca } }),
  "node-redis, by a URL": (port, ca) => ({ url: `rediss://127.0.0.1:${port}?driver=node-redis`, tls: { ca } }),
  "node-redis and a password that is not needed": (port, ca) => ({
    url: `rediss://:unneeded@127.0.0.1:${port}?driver=node-redis`,
    tls: { ca },
  }),
  "a client of node-redis 6": (port, ca) => createClient({ socket: { host: "127.0.0.1", port, tls: true, ca } }),
};

test.runIf(process.platform === "linux").each(Object.entries(secureWays))(
  "so does a connection over TLS, with %s",
  async (_, way) => {
    const authority = await CertificateAuthority.create();
    const { config, extras } = redisTls(authority.ca, await authority.issue());
    const { peerPort } = await start(config, extras);
    await acquireClaim(open(way(peerPort, authority.ca) as never).claim(name()));
    await expect.poll(async () => Math.min(...(await keepAliveSeconds(peerPort)))).toBeLessThanOrEqual(10);
  },
);

/** Resolves with the seconds until the next keepalive of each connection to the port. */
async function keepAliveSeconds(port: number): Promise<number[]> {
  // In the table of connections, the timer of kind 2 is that of the keepalive, in hundredths of a second. Connections of the testbed have no such timer.
  const peer = `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const tables = await Promise.all(["/proc/net/tcp", "/proc/net/tcp6"].map((file) => readFile(file, "utf8")));
  return tables
    .flatMap((table) => table.split("\n").map((line) => line.trim().split(/\s+/)))
    .filter(([, , remote = "", , , timer = ""]) => remote.endsWith(peer) && timer.startsWith("02:"))
    .map((columns) => parseInt(columns[5]?.slice(3) ?? "", 16) / 100);
}

test("after a long idle period, the first reply times out after one second", async () => {
  vi.useFakeTimers();
  const silent = vi.fn();
  const server = new ReplyTimer(3_000, silent);
  const sendAndWait = async (ms: number) => {
    server.recordSend();
    await vi.advanceTimersByTimeAsync(ms);
  };
  await sendAndWait(2_900);
  expect(silent).not.toHaveBeenCalled();
  server.recordReply();
  await vi.advanceTimersByTimeAsync(60_000);
  await sendAndWait(900);
  server.recordReply();
  await sendAndWait(2_900);
  expect(silent).not.toHaveBeenCalled();
  server.recordReply();
  await vi.advanceTimersByTimeAsync(60_000);
  await sendAndWait(1_100);
  expect(silent).toHaveBeenCalledOnce();
});
