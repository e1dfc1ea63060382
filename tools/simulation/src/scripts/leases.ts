import { sleep } from "../time/globals.js";
import { allBackends } from "../world/backend.js";
import { ignore, type Scenario } from "../world/scenario.js";
import { defaultTtl, latencyMs, maxBackoffMs, refused, scripted, silent } from "../world/script.js";

const key = "key";
const leaseBackends = ["lease", "lease", "quorum", "migration"] as const;

/** A lock survives every outage that leaves time for one more retry, and is renewed soon after it. */
const outages = scripted(leaseBackends, async (script, holder) => {
  const { random } = script;
  for (const ttl of [1_000, 30_000]) {
    const lock = await script.acquire(holder, key, { ttl, backendTimeout: 10_000 });
    for (const fault of [refused, { isReset: true, requestDelayMs: Infinity }, silent]) {
      await sleep(random.between(0.4, 0.8) * ttl);
      script.expectMs("a lease is renewed after a third of its ttl", script.leaseMs(key), (2 * ttl) / 3, ttl);
      const retryMs = fault === silent ? Math.min(ttl / 3, 3_000) : Math.min(ttl / 10, maxBackoffMs);
      const coveredMs = script.leaseMs(key) - 0.025 * ttl - retryMs - latencyMs;
      await script.disturb(holder, coveredMs - random.pick([0, 0.2]) * random.next() * ttl, fault);
      await sleep(1.01 * retryMs + latencyMs);
      script.expect("a lock survives an outage that its ttl covers", !lock.signal.aborted);
      script.expectMs("a lease is renewed soon after an outage", script.leaseMs(key), ttl - retryMs - latencyMs, ttl);
    }
    await script.release(holder, lock);
  }
});

/** One member of a quorum after the other loses its data, and the holder takes each of them back in time. */
const rollingRestart = scripted(["quorum"], async (script, holder) => {
  const lock = await script.acquire(holder, key);
  for (const server of script.backend.servers) {
    await sleep(defaultTtl);
    server.forget();
  }
  await sleep(defaultTtl);
  script.expect("a lock survives a rolling restart", !lock.signal.aborted);
  await script.release(holder, lock);
});

const leaseLengths = scripted(leaseBackends, async (script, holder) => {
  for (const ms of script.durations()) {
    const fixed = await script.acquire(holder, key, { ttl: ms, autoRenew: false });
    script.expectMs("certainFor is the ttl", await script.call(holder, () => fixed.certainFor()), ms);
    await script.expectHeldFor("a lock without renewal lasts for its ttl", key, ms);

    const autoRenew = script.random.chance(0.5);
    const extended = await script.acquire(holder, key, { autoRenew });
    await sleep(script.random.between(0.1, 0.9) * defaultTtl);
    await script.call(holder, () => extended.extend(ms));
    script.expectMs("extend sets the lease", script.leaseMs(key), ms);
    if (autoRenew) {
      await sleep(1.2 * ms);
      script.expectMs("renewals keep the ttl of extend", script.leaseMs(key), (2 * ms) / 3, ms);
      await script.release(holder, extended);
    } else {
      await script.expectHeldFor("an extension lasts as long as asked", key, ms);
    }

    const cooling = await script.acquire(holder, key);
    await sleep(script.random.between(0.1, 0.9) * defaultTtl);
    script.expect("expireIn is confirmed", await script.call(holder, () => cooling.expireIn(ms)));
    script.expectMs("expireIn sets the lease", script.leaseMs(key), ms);
    await script.expectHeldFor("a cooldown lasts as long as asked", key, ms);
  }
});

const holdLimits = scripted(allBackends, async (script, holder) => {
  const maxHold = script.random.between(0.5, 2) * defaultTtl;
  const limited = await script.acquire(holder, key, { maxHold });
  const [minMs, maxMs] = [maxHold + (2 * defaultTtl) / 3, maxHold + defaultTtl];
  await script.expectAfter("renewal stops at maxHold", script.aborted(limited.signal), minMs, maxMs);
  await script.expectNothingLeft("a lost lock is released", holder);

  const fixed = await script.acquire(holder, key, { autoRenew: false });
  await script.expectAfter("a lock without renewal is lost after its ttl", script.aborted(fixed.signal), defaultTtl);
  await script.expectNothingLeft("an expired lock is released", holder);
});

const losses = scripted(leaseBackends, async (script, holder, waiter) => {
  const { random, wakeUpMs } = script;
  const evicted = await script.acquire(holder, key);
  await sleep(random.between(0.4, 0.6) * defaultTtl);
  script.evict(script.holds(key));
  await script.expectAfter("the next renewal finds an eviction", script.aborted(evicted.signal), 0, defaultTtl / 3);

  const cutOff = await script.acquire(holder, key);
  await sleep(random.between(0.4, 0.6) * defaultTtl);
  const outage = script.disturb(holder, defaultTtl, random.pick([refused, silent]));
  const leaseMs = script.leaseMs(key);
  const [next] = await Promise.all([
    script.expectAfter("an expired lock reaches a waiter", script.acquire(waiter, key), leaseMs, leaseMs + wakeUpMs),
    script.expectAfter("a holder keeps its lock until the lease ends", script.aborted(cutOff.signal), leaseMs),
    outage,
  ]);

  const forced = script.call(holder, (locks) => locks.forceRelease(key, { any: true, grace: 2 * defaultTtl }));
  await script.expectAfter("the next renewal finds a revocation", script.aborted(next.signal), 0, defaultTtl / 3);
  await script.expectHeldFor("a revoked holder that hangs gets half a ttl", key, defaultTtl / 2);
  await script.expectAfter("forceRelease ends soon after the hold", forced, 0, 2 * maxBackoffMs);
  await sleep(30_000);
});

/** The server ends a session before its timeout, as it does when an operator closes it. */
const endedSessions = scripted(["session"], async (script, holder) => {
  const lock = await script.acquire(holder, key);
  await sleep(script.random.next() * defaultTtl);
  for (const server of script.backend.servers) {
    for (const session of server.claimants.flatMap((claimant) => claimant.session ?? [])) server.expire(session);
  }
  await script.expectAfter("the next heartbeat finds an ended session", script.aborted(lock.signal), 0, defaultTtl / 3);
});

const cooldowns = scripted(["lease"], async (script, holder) => {
  const [shortMs, longMs] = script.durations();
  await script.call(holder, (locks) =>
    locks.withLock(key, async (outer) => {
      const isInnerLonger = script.random.chance(0.5);
      await locks.withLock(key, { reentrant: true }, (inner) => inner.expireIn(isInnerLonger ? longMs : shortMs));
      await outer.expireIn(isInnerLonger ? shortMs : longMs);
    }),
  );
  await script.expectHeldFor("the longest cooldown of nested calls counts", key, longMs);

  const interrupted = await script.acquire(holder, key);
  void script.disturb(holder, script.random.next() * 1_500, refused);
  void script.call(holder, () => interrupted.expireIn(4_000));
  await script.expectHeldFor("a cooldown counts from its call, also after retries", key, 4_000);

  const lock = await script.acquire(holder, key);
  void script.call(holder, () => lock.extend().catch(ignore("LOCK_LOST")));
  await script.disturb(holder, latencyMs, { requestDelayMs: script.random.between(100, 1_500) });
  const kept = script.expectHeldFor("a late renewal does not change a confirmed cooldown", key, longMs);
  await script.call(holder, () => lock.expireIn(longMs));
  script.simulation.crash(holder);
  await kept;
});

export const leaseScripts: Readonly<Record<string, Scenario>> = {
  outages,
  rollingRestart,
  leaseLengths,
  holdLimits,
  losses,
  endedSessions,
  cooldowns,
};
