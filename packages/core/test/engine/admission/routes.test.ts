import { createLocks, type LockProvider } from "@dlock/core";
import { migrate, observe, prefix, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { useVirtualTime } from "../../support.js";
import { errorsOf, keysOf, LimitedServer } from "./limited-server.js";

useVirtualTime();

test("a dead route does not block a healthy one, also behind wrappers", async () => {
  const [dead, healthy] = [new LimitedServer(1_000), new LimitedServer(1_000)];
  dead.outage = "silent";
  const routed = route({ routes: { "shop:dead:*": dead.provider }, default: healthy.provider });
  const locks = await createLocks(
    observe(prefix(routed, "shop:"), () => {}),
    { waitTimeout: 500 },
  );
  const blocked = errorsOf(keysOf(100, "dead").map((key) => locks.acquire(key)));
  expect(await errorsOf(keysOf(100).map((key) => locks.withLock(key, () => {})))).toEqual([]);
  expect(await blocked).toHaveLength(100);
});

test.each<[string, (narrow: LockProvider) => LockProvider]>([
  ["prefix", (narrow) => prefix(narrow, "shop:")],
  ["route", (narrow) => route({ routes: { "key:*": narrow }, default: memoryProvider() })],
  ["migrate", (narrow) => migrate({ from: memoryProvider(), to: narrow, names: { from: "a", to: "b" } })],
  ["quorum", (narrow) => quorum([memoryProvider(), narrow, memoryProvider()])],
])("%s passes on the limit that a backend declares", (_, wrap) => {
  expect(wrap(new LimitedServer(1_000).provider).maxInFlightFor?.("key:1")).toBe(64);
});

test("a wrapper that changes the keys of a route does not have to know of backendFor", async () => {
  const routed = route({ routes: { "shop:*": new LimitedServer(1_000).provider } });
  await using locks = await createLocks({
    ...routed,
    capacityFor: (key) => routed.capacityFor?.(`shop:${key}`),
    claim: (request) => routed.claim({ ...request, key: `shop:${request.key}` }),
  });
  expect(await locks.withLock("order", () => "done")).toBe("done");
});

test.each(["from", "to"])("a dead route does not block a healthy one as the side %s of a migration", async (side) => {
  const [dead, healthy, other] = [new LimitedServer(1_000), new LimitedServer(1_000), new LimitedServer(1_000)];
  dead.outage = "silent";
  const routed = route({ routes: { "dead:*": dead.provider }, default: healthy.provider });
  const sides = { from: other.provider, to: other.provider, [side]: routed };
  const locks = await createLocks(migrate({ ...sides, names: { from: "a", to: "b" } }), { waitTimeout: 2_000 });
  const blocked = errorsOf(keysOf(100, "dead").map((key) => locks.acquire(key)));
  expect(await errorsOf(keysOf(100).map((key) => locks.withLock(key, () => {})))).toEqual([]);
  expect(await blocked).toHaveLength(100);
});

test("calls in the backlog are still sent after their keys have moved to another backend", async () => {
  let backend = {};
  await using locks = await createLocks({ ...new LimitedServer(1_000).provider, backendFor: () => backend });
  const calls = keysOf(300).map((key) => locks.tryAcquire(key));
  backend = {};
  expect(await errorsOf(calls)).toEqual([]);
});
