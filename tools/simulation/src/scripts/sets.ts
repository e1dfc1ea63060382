import { acquirePermits, withLocks, withPermits } from "@dlock/core/recipes";
import { sleep } from "../time/globals.js";
import type { Scenario } from "../world/scenario.js";
import { defaultTtl, latencyMs, scripted } from "../world/script.js";
import type { Client } from "../world/simulation.js";

const keys = ["a", "b", "c"];
const key = "key";
const gateKey = "key#dlock:gate";
const limit = 4;
const renewalMs = defaultTtl / 3;

const setSignals = scripted(["lease", "session"], async (script, client) => {
  const evictOne = (index: number): void =>
    script.evict([...keys, key].flatMap((each) => script.holds(each)).slice(index, index + 1));
  for (const index of keys.keys()) {
    const hasPermits = script.random.chance(0.5);
    const set = await script.call(client, (locks) =>
      hasPermits ? acquirePermits(locks, key, { limit, permits: keys.length }) : locks.acquireAll(keys),
    );
    evictOne(index);
    await script.expectAfter("a set's signal follows each of its locks", script.aborted(set.signal), 0, renewalMs);
    await script.expectError(
      "throwIfLost checks each lock",
      script.call(client, () => set.throwIfLost()),
      "LOCK_LOST",
      0,
    );
    script.expect("the release of a set reports a loss", !(await script.release(client, set)));
    await script.expectNothingLeft("a set releases its other locks", client);
  }

  const section = script.call(client, (locks) => withLocks(locks, keys, () => sleep(3_000)));
  await sleep(500);
  evictOne(script.random.below(keys.length));
  await script.expectError("withLocks reports the loss of any lock", section, "LOCK_LOST", 2_500);
  await script.expectNothingLeft("withLocks releases its other locks", client);
});

const brokenChains = scripted(["lease", "session"], async (script, client, holder) => {
  const index = script.random.below(keys.length);
  const blocker = await script.acquire(holder, keys[index] ?? "");
  const waiting = script.call(client, (locks) => locks.acquireAll(keys));
  await sleep(500);
  script.expect(
    "a set that waits holds its earlier keys, and no later one",
    keys.every((each, position) => script.holds(each).length === (position <= index ? 1 : 0)),
  );
  await script.release(holder, blocker);
  await script.release(client, await waiting);
  await script.expectNothingLeft("a set leaves no attempt behind", client);
});

const partialSets = scripted(["lease", "session"], async (script, client, holder) => {
  const { random, wakeUpMs } = script;
  const [middle, last] = [await script.acquire(holder, "b"), await script.acquire(holder, "c")];
  const impatient = script.call(client, (locks) => locks.acquireAll(keys, { waitTimeout: 1_000 }));
  await sleep(500);
  await script.release(holder, middle);
  await script.expectError("all keys share one waitTimeout", impatient, "LOCK_TIMEOUT", 500);
  await script.expectNothingLeft("a failed set keeps no key", client);

  const maxHold = 5_000;
  const waiting = script.call(client, (locks) => locks.acquireAll(keys.toReversed(), { maxHold }));
  await sleep(100);
  script.expect("keys are taken in sorted order", script.holds("a").length === 1);
  if (random.chance(0.5)) script.evict(script.holds(random.pick(["a", "b"])));
  await sleep(random.between(1, 1.8) * renewalMs);
  await script.release(holder, last);
  const set = await script.expectAfter("a set is complete once its last key is free", waiting, 0, wakeUpMs + latencyMs);
  script.expect(
    "a set replaces a key that it lost",
    keys.every((each) => script.holds(each).length === 1),
  );
  const maxMs = maxHold + defaultTtl;
  await script.expectAfter(
    "maxHold counts from the complete set",
    script.aborted(set.signal),
    maxMs - renewalMs,
    maxMs,
  );
  await script.release(client, set);
});

/** A caller has collected two permits and waits for two more, while another caller waits at the gate. */
const permitGate = scripted(["lease", "session"], async (script, first, second, holder) => {
  const { random, wakeUpMs } = script;
  const collect = (client: Client, waitTimeout = Infinity): Promise<void> =>
    script.call(client, (locks) =>
      withPermits(locks, key, { limit, permits: limit, waitTimeout }, () => {
        script.expect("a caller has all its permits", permitsOf(client).length === limit);
        script.expect(
          "a complete set has sent the release of its gate",
          script
            .holds(gateKey)
            .every(({ claimant }) => claimant.client !== client.machine || claimant.released.aborted),
        );
      }),
    );
  const permitsOf = ({ machine }: Client) => script.holds(key).filter(({ claimant }) => claimant.client === machine);

  for (const loss of ["gate", "permit"]) {
    const blocking = await script.call(holder, (locks) => acquirePermits(locks, key, { limit, permits: 2 }));
    const timeOut = (client: Client, ms: number): Promise<void> =>
      script.expectError("the gate and the permits share one waitTimeout", collect(client, ms), "LOCK_TIMEOUT", ms);
    await Promise.all([timeOut(first, random.pick([0, 300])), sleep(100).then(() => timeOut(second, 700))]);
    for (const client of [first, second]) await script.expectNothingLeft("a failed call returns its permits", client);

    const calls = [collect(first), sleep(100).then(() => collect(second))];
    await sleep(random.between(200, 1_000));
    const collected = permitsOf(first);
    script.expect("only the caller with the gate collects", collected.length === limit - 2);
    script.evict(loss === "gate" ? script.holds(gateKey) : [random.pick(collected)]);
    await sleep(renewalMs);
    script.expect(
      `a caller that lost a ${loss} returns its permits`,
      !permitsOf(first).some((hold) => collected.includes(hold)),
    );
    await script.release(holder, blocking);
    await script.expectAfter("both callers get their permits", Promise.all(calls), 0, 3 * (wakeUpMs + latencyMs));
  }
});

/** Taking all keys lasts longer than the ttl, and nothing renews them automatically. */
const slowSets = scripted(["lease"], async (script, client) => {
  const many = Array.from({ length: 12 }, (_, index) => `key${index}`);
  const replyDelayMs = script.random.between(100, 200);
  const slowLink = script.disturb(client, 10_000, { replyDelayMs }, "acquire");
  const call = script.call(client, (locks) => locks.acquireAll(many, { ttl: 1_000, autoRenew: false }));
  const set = await script.expectAfter(
    "a slow set does not start over",
    call,
    0,
    many.length * (replyDelayMs + latencyMs),
  );
  script.expect("a slow set has all its keys", await script.release(client, set));
  await slowLink;
});

export const setScripts: Readonly<Record<string, Scenario>> = {
  setSignals,
  brokenChains,
  partialSets,
  permitGate,
  slowSets,
};
