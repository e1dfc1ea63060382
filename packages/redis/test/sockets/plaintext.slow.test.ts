import { type AddressInfo, createServer } from "node:net";
import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { Cluster, Redis } from "ioredis";
import { describe, expect, test } from "vitest";

const secret = "Sn1ffMe";
const replies = ["+OK\r\n", "-NOAUTH Authentication required.\r\n", "-ERR unknown command\r\n", "", "hang up"] as const;

/** Starts a fake server that records everything it receives and always replies with `answer`. */
async function listener(answer: string) {
  const received: Buffer[] = [];
  const server = createServer((socket) => {
    socket.on("error", () => {});
    socket.on("data", (data: Buffer) => {
      received.push(data);
      if (answer === "hang up") socket.destroy();
      else if (answer !== "") socket.write(answer);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return { port: (server.address() as AddressInfo).port, received, close: () => server.close() };
}

const ways = {
  "rediss:": (port: number) => ({ url: `rediss://u:${secret}@127.0.0.1:${port}` }),
  "?tls=true": (port: number) => ({ url: `redis://u:${secret}@127.0.0.1:${port}?tls=true` }),
  "tls: {}": (port: number) => ({ url: `redis://u:${secret}@127.0.0.1:${port}`, tls: {} }),
  "tls: { rejectUnauthorized: false }": (port: number) => ({
    url: `redis://:${secret}@127.0.0.1:${port}`,
    tls: { rejectUnauthorized: false },
  }),
  Sentinel: (port: number) => ({
    url: `redis+sentinel://u:${secret}@127.0.0.1:${port}/m?tls=true`,
    sentinelUsername: "u",
    sentinelPassword: secret,
  }),
  "a cluster": (port: number) => ({ url: `redis+cluster://u:${secret}@localhost:${port}?tls=true` }),
  "a quorum": (port: number) => ({
    url: `redis+quorum://u:${secret}@127.0.0.1:${port},localhost:${port},127.0.0.2:${port}?tls=true`,
  }),
  "an application's client": (port: number) =>
    redisProvider(new Redis({ host: "127.0.0.1", port, password: secret, tls: {}, lazyConnect: true })),
  "an application's cluster": (port: number) =>
    redisProvider(
      new Cluster([{ host: "127.0.0.1", port }], {
        lazyConnect: true,
        redisOptions: { password: secret, tls: {} },
      }),
    ),
} as const;

describe.each(Object.entries(ways))("when TLS is requested by %s", (_, entry) => {
  test.each(replies)("no password is sent in plaintext to a listener that replies %j", async (answer) => {
    const { port, received, close } = await listener(answer);
    await using locks = await createLocks(entry(port), { backendTimeout: 700 });
    const error: unknown = await locks.tryAcquire("k").catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: expect.stringMatching(/^LOCK_(CONFIG|BACKEND)$/) });
    await locks.close();
    close();
    expect(received.length).toBeGreaterThan(0);
    expect(Buffer.concat(received).toString("latin1")).not.toMatch(new RegExp(`${secret}|AUTH`, "i"));
  });
});

test.each([
  "redis://u:p@h?TLS=true",
  "redis://u:p@h?tls=TRUE",
  "redis://u:p@h?tls=1",
  "redis://u:p@h?tls=",
  "redis://u:p@h?tls=true&tls=false",
  "redis://u:p@h?tls=false&tls=true",
  "redis://u:p@h?ssl=true",
  "rediss://u:p@h?tls=false",
  "redis+sentinel://u:p@h/m?Tls=true",
  "redis+cluster://u:p@h?tls=yes",
  "redis+quorum://u:p@a,b,c?tls=on",
  "redis+rediss://u:p@h",
  "redis-s://u:p@h",
])("%s is refused before anything is sent", async (url) => {
  await expect(createLocks(url)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
});

test.each([null, true, "true", 1])("tls: %j is refused before anything is sent", async (tls) => {
  for (const url of ["redis://u:p@h", "redis+sentinel://h/m", "redis+cluster://h", "redis+quorum://a,b,c"]) {
    await expect(createLocks({ url, tls } as { url: string })).rejects.toMatchObject({ code: "LOCK_CONFIG" });
  }
});
