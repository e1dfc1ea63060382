import { createLocks, type LockProvider } from "@dlock/core";
import { monotonicNow } from "@dlock/core/adapter";
import { expect, test } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";
import { errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

/** Like ZooKeeper, this provider ignores the requested ttl. */
function withSessions({ provider }: LimitedServer, timeoutMs: number): LockProvider {
  const session = {
    ttl: timeoutMs,
    lost: new AbortController().signal,
    certainUntil: () => monotonicNow() + timeoutMs,
  };
  return {
    ...provider,
    guarantees: { ...provider.guarantees, alive: "session" },
    claim: (request) => Object.assign(provider.claim(request), session),
  };
}

test("a burst on a server that starts slowly does not delay the heartbeats of a session shorter than the ttl", async () => {
  const server = new LimitedServer(1_000);
  await using locks = await createLocks(withSessions(server, 1_000), { on: { warning() {} } });
  // The first replies make the link look long, which lets the window grow.
  server.freeze(450);
  const errors = errorsOf(keysOf(3_000).map((key) => locks.withLock(key, () => {})));
  await sleep(1_000);

  const heartbeatsMs: number[] = [];
  while (server.attempts.length < 3_000 && heartbeatsMs.length < 100) {
    const sentAt = performance.now();
    await server.serve(async () => {});
    heartbeatsMs.push(performance.now() - sentAt);
  }
  expect(await errors).toEqual([]);
  expect(heartbeatsMs.length).toBeGreaterThan(5);
  expect(Math.max(...heartbeatsMs)).toBeLessThan(1_000 / 4);
});

test("a session with time to spare still lets the window grow on a long link", async () => {
  const server = new LimitedServer(200_000, 300);
  await using locks = await createLocks(withSessions(server, 6_000), { on: { warning() {} } });
  expect(await errorsOf(keysOf(1_000).map((key) => locks.withLock(key, () => {})))).toEqual([]);
  expect(server.peakInFlight).toBeGreaterThan(256);
});
