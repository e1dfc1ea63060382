import { acquireById, extendById, inspectById, releaseById } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import type { Scenario } from "../world/scenario.js";
import { defaultTtl, latencyMs, scripted } from "../world/script.js";
import type { Client } from "../world/simulation.js";

const key = "key";
const id = "id";

const idLengths = scripted(["lease"], async (script, first, second) => {
  const acquire = (client: Client, ttl: number) => script.call(client, (locks) => acquireById(locks, key, id, { ttl }));
  for (const ttl of script.durations()) {
    const { fencingToken, isNew } = await acquire(first, ttl);
    const expiry = script.expectHeldFor("an id holds its lock for the ttl", key, ttl);
    await sleep(ttl / 2);
    await script.call(second, async (locks) => {
      script.expect(
        "an id finds its new hold",
        isNew && (await inspectById(locks, key, id))?.fencingToken === fencingToken,
      );
      script.expect("another id finds nothing", (await inspectById(locks, key, "other")) === undefined);
      script.expect("another id extends nothing", !(await extendById(locks, key, "other", { ttl })));
      script.expect("another id releases nothing", !(await releaseById(locks, key, "other")));
    });
    await expiry;

    await acquire(first, 500);
    script.expect("an id extends its lock", await script.call(second, (locks) => extendById(locks, key, id, { ttl })));
    await script.expectHeldFor("extendById lasts as long as asked", key, ttl);

    const [earlier, later] = [await acquire(first, 500), await acquire(second, ttl)];
    script.expect("an id keeps its token", !later.isNew && later.fencingToken === earlier.fencingToken);
    await script.expectHeldFor("a second acquireById extends the lock", key, ttl);
  }
});

const idWaits = scripted(["lease"], async (script, first, second, holder) => {
  const acquire = (client: Client, ttl: number, waitTimeout = Infinity) =>
    script.call(client, (locks) => acquireById(locks, key, id, { ttl, waitTimeout }));
  const lock = await script.acquire(holder, key);
  void script.disturb(first, latencyMs, { replyDelayMs: 400 });
  await script.expectError("all steps share one waitTimeout", acquire(first, 60_000, 1_000), "LOCK_TIMEOUT", 1_000);
  await script.expectNothingLeft("an id that timed out leaves nothing", first);

  const calls = [acquire(first, 60_000), acquire(second, 60_000)];
  await sleep(script.random.next() * 3_000);
  await script.release(holder, lock);
  await script.expectAfter("a released lock reaches an id", Promise.race(calls), 0, script.wakeUpMs);
  const results = await script.expectAfter("a call does not wait for its own id", Promise.all(calls), 0, 5_000);
  script.expect("one of two calls is new", results.filter(({ isNew }) => isNew).length === 1);
  script.expect("any process releases an id", await script.call(holder, (locks) => releaseById(locks, key, id)));
  await script.expectHeldFor("releaseById frees the lock", key, 0);

  // The call sends three requests: it looks for the id, acquires the lock, and moves the lock to the id.
  const replyDelayMs = 700;
  void script.disturb(first, 2.5 * replyDelayMs, { replyDelayMs });
  const slow = acquire(first, 1_000);
  await sleep(1.5 * replyDelayMs);
  script.expectMs(
    "a crash between the steps costs the default ttl",
    script.leaseMs(key),
    defaultTtl - replyDelayMs / 2,
  );
  await slow;
  await script.expectHeldFor("a slow reply leaves an id at least half its ttl", key, 500, 1_000);
});

export const idScripts: Readonly<Record<string, Scenario>> = { idLengths, idWaits };
