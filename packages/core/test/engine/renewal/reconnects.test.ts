import { createLocks, type LockProvider } from "@dlock/core";
import type { ReconnectListener, Reconnects } from "@dlock/core/adapter";
import { migrate, observe, quorum } from "@dlock/core/combinators";
import { expect, test } from "vitest";
import { member } from "../../combinators/member.js";
import { sleep } from "../../support.js";
import { useVirtualTime } from "../../virtual-time.js";

useVirtualTime();

/** A backend whose connection the test closes and restores. */
function server(name = "a") {
  const backend = member(name);
  const listeners = new Set<ReconnectListener>();
  const reconnects: Reconnects = {
    subscribe(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  const claim = backend.claim.bind(backend);
  backend.claim = (request) => Object.assign(claim(request), { reconnects });
  return Object.assign(backend, {
    listeners,
    renewals: () => backend.log.filter((call) => call.endsWith(".renew")).length,
    disconnect: () => listeners.forEach((listener) => listener.onDisconnect()),
    reconnect: () => listeners.forEach((listener) => listener.onReconnect()),
  });
}

const ways: Record<string, (a: LockProvider, b: LockProvider) => LockProvider> = {
  "one server": (a) => a,
  "an observed server": (a) => observe(a, () => {}),
  "a quorum": (a, b) => quorum([a, b, member("c")]),
  "a migration": (a) => migrate({ from: member("old"), to: a, names: { from: "old", to: "new" } }),
};

test.each(Object.entries(ways))("on %s, a holder learns of its loss when it has reconnected", async (_, combine) => {
  const [a, b] = [server("a"), server("b")];
  await using locks = await createLocks(combine(a, b));
  const lock = await locks.acquire("k");
  await sleep(100);
  for (const { inner } of [a, b]) await inner.forceRelease?.("k");
  a.reconnect();
  await sleep(50);
  expect(lock.signal.aborted).toBe(true);
  expect([a.listeners.size, b.listeners.size]).toEqual([0, 0]);
});

test("a reconnect costs one renewal, and the next follows after a third of the ttl", async () => {
  const a = server();
  await using locks = await createLocks(a);
  await using _lock = await locks.acquire("k");
  await sleep(5_000);
  a.disconnect();
  a.reconnect();
  await sleep(9_000);
  expect(a.renewals()).toBe(1);
  await sleep(2_000);
  expect(a.renewals()).toBe(2);
});

test("a renewal that was sent before the reconnect does not count as the check", async () => {
  const a = server();
  await using locks = await createLocks(a);
  await using lock = await locks.acquire("k");
  a.delay = 100;
  const extended = lock.extend();
  await sleep(50);
  a.reconnect();
  await extended;
  await sleep(200);
  expect(a.renewals()).toBe(2);
});

test("a hold that is not renewed is not lengthened by a reconnect", async () => {
  const a = server();
  await using locks = await createLocks(a);
  await using _fixed = await locks.acquire("fixed", { autoRenew: false });
  expect(a.listeners.size).toBe(0);
  await using _limited = await locks.acquire("limited", { maxHold: 1_000 });
  await sleep(2_000);
  a.reconnect();
  await sleep(100);
  expect(a.renewals()).toBe(0);
});

test.each([
  ["while the connection is closed, the next caller asks the backend", false, false],
  ["once the check has confirmed the hold, it is handed off again", true, true],
])("%s", async (_, isChecked, isHandedOff) => {
  const a = server();
  await using locks = await createLocks(a);
  const options = { handoff: { local: 4 } };
  const first = await locks.acquire("k", options);
  const second = locks.acquire("k", { ...options, detached: true });
  await sleep(100);
  a.disconnect();
  await sleep(100);
  if (isChecked) a.reconnect();
  await sleep(10);
  a.log.length = 0;
  await first.release();
  await using _second = await second;
  expect(a.log.includes("a.tryAcquire")).toBe(!isHandedOff);
});
