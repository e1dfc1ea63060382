import { randomUUID } from "node:crypto";
import { createLocks, type Finding, isLockError, type Lock, type LockProvider, type Locks } from "@dlock/core";
import { defaultBackendTimeout, isRetryable, monotonicNow } from "@dlock/core/adapter";
import { formatDuration } from "../terminal/duration.js";
import { failure } from "./notices.js";

/** At this latency, a short critical section spends most of its time on network round trips. */
const slowRoundTripMs = 250;
/** Clock skew below this is not reported. */
const maxClockSkewMs = 2_000;
/** How long the second client waits for the test lock: long enough to join the backend's queue. */
const testWaitMs = 300;
/** The wait also covers this many round trips, which matters for a distant server. */
const testWaitRoundTrips = 6;

const twoHolders: Finding = {
  check: "exclusion",
  level: "fail",
  message: "two clients got the same lock at the same time",
};

/**
 * Runs the provider's own diagnostics, and then tests a lock with a random key on its server. `reopened` is an unused
 * provider for the same backend, which takes over after `provider` has been closed. Never rejects.
 */
export async function examine(provider: LockProvider, reopened: LockProvider): Promise<readonly Finding[]> {
  try {
    await connect(provider);
  } catch (error) {
    if (isLockError(error) && error.code === "LOCK_CONFIG") return [failure("configuration", error)];
    return [failure(/does not accept writes|is a replica/.test(String(error)) ? "replica" : "reachable", error)];
  }
  const server = (await provider.diagnose?.().catch((error: unknown) => [failure("server", error)])) ?? [];
  const found: readonly Finding[] = [{ check: "reachable", level: "ok", message: "the backend responds" }, ...server];
  // An unreachable or read-only server cannot grant a lock, so the test would only wait until it times out.
  if (server.some(({ check, level }) => ["replica", "reachable"].includes(check) && level === "fail")) return server;
  const trial = await runTrial(provider, reopened).catch((error: unknown) => [failure("rights", error)]);
  // Missing permissions fail both the diagnostics and the test lock. Report that cause only once.
  const isRefused = trial.some(({ level }) => level === "fail");
  return [...found.filter(({ check }) => !isRefused || check !== "server"), ...trial];
}

/** Creating the tables on a distant server can outlast the timeout, so a server that keeps replying gets more time. */
async function connect(provider: LockProvider): Promise<void> {
  const attempt = async (): Promise<void> => (await createLocks(provider, { connect: true })).close();
  const halfwayAt = monotonicNow() + defaultBackendTimeout / 2;
  try {
    await attempt();
  } catch (error) {
    const isStillReplying = (provider.lastReplyAt?.() ?? 0) > halfwayAt;
    if (!isRetryable(error) || !isStillReplying) throw error;
    await attempt();
  }
}

/** Tests a new key, and then the same key on new connections, as the next process to start would find it. */
async function runTrial(provider: LockProvider, reopened: LockProvider): Promise<readonly Finding[]> {
  const key = `dlock-doctor:${randomUUID()}`;
  const findings = await withTwoClients(provider, (locks, contender) => testLock(provider, locks, contender, key));
  if (findings.includes(twoHolders)) return findings;
  // An account may not be allowed enough connections for both providers. An adapter may return one provider twice.
  if (reopened !== provider) await provider.close?.();
  await connect(reopened);
  const hasRival = await withTwoClients(reopened, async (locks, contender) => {
    await locks.acquire(key);
    // A try asks the server, whereas a waiter may know that its own provider holds the lock.
    return (await contender.tryAcquire(key)) !== undefined;
  });
  return hasRival ? [twoHolders] : findings;
}

/** Releases whatever the clients still hold when `work` has ended. */
async function withTwoClients<Result>(
  provider: LockProvider,
  work: (locks: Locks, contender: Locks) => Promise<Result>,
): Promise<Result> {
  // Core's warnings concern waits in this process, not the health of the backend, so they are discarded.
  const open = (): Promise<Locks> => createLocks(provider, { owner: "dlock doctor", on: { warning: () => {} } });
  const clients = [await open(), await open()] as const;
  try {
    return await work(...clients);
  } finally {
    await Promise.all(clients.map((locks) => locks.close()));
  }
}

/** Exercises a lock as an application would: acquires it, contends for it, renews it and releases it. */
async function testLock(
  provider: LockProvider,
  locks: Locks,
  contender: Locks,
  key: string,
): Promise<readonly Finding[]> {
  if (locks.guarantees.modes.includes("shared")) await locks.withLock(key, { mode: "shared" }, (lock) => lock.extend());
  let releaseError: unknown;
  locks.on("releaseFailed", ({ error }) => {
    releaseError = error;
  });
  const requestTime = Date.now();
  const lock = await locks.acquire(key);
  const grantTime = Date.now();
  const roundTripMs = await measureRoundTrip(lock);
  const second = await contend(contender, key, roundTripMs);
  if (second) return [twoHolders];
  const since = provider.inspect && (await locks.inspect(key)).holders[0]?.since;
  const findings = [checkRoundTrip(roundTripMs), checkClock(since, requestTime, grantTime)];
  findings.push(...checkTokenLead(lock.fencingToken, Math.max(since ?? 0, grantTime)));
  if (provider.list) findings.push(...(await checkListing(locks, key)));
  if (!(await lock.release())) throw releaseError ?? lock.signal.reason;
  return [
    { check: "rights", level: "ok", message: "a test lock was acquired, contended, renewed and released" },
    ...findings,
  ];
}

/** Waits briefly for a lock that is held. Resolves with `undefined` if the backend denies it, as it must. */
async function contend(contender: Locks, key: string, roundTripMs: number): Promise<Lock | undefined> {
  const wait = (waitTimeout: number): Promise<Lock | undefined> =>
    contender.acquire(key, { waitTimeout }).catch((error: unknown) => {
      if (!isLockError(error, "LOCK_TIMEOUT")) throw error;
      return undefined;
    });
  try {
    return await wait(testWaitMs + Math.ceil(testWaitRoundTrips * roundTripMs));
  } catch (error) {
    if (!isRetryable(error)) throw error;
    // One slow reply or a new connection can outlast the short wait, so the server gets the time that applications give.
    return wait(defaultBackendTimeout);
  }
}

/** Resolves with the median duration of a renewal, in milliseconds. */
async function measureRoundTrip(lock: Lock): Promise<number> {
  const times: number[] = [];
  while (times.length < 5) {
    const start = performance.now();
    await lock.extend();
    times.push(performance.now() - start);
  }
  const [, , median = 0] = times.sort((a, b) => a - b);
  return median;
}

function checkRoundTrip(roundTripMs: number): Finding {
  const message = `a renewal takes ${roundTripMs.toFixed(1)} ms`;
  if (roundTripMs < slowRoundTripMs) return { check: "round trip", level: "ok", message };
  return { check: "round trip", level: "warn", message: `${message}: use a closer server, and a long ttl` };
}

/**
 * Estimates clock skew. The hold began at `since` on the server's clock, and between `requestTime` and `grantTime` on
 * the local clock.
 */
function checkClock(since: number | undefined, requestTime: number, grantTime: number): Finding {
  const check = "clock";
  if (since === undefined) {
    return {
      check,
      level: "warn",
      message: "the backend reports no time, or a time that is days ahead: check its clock",
    };
  }
  const skewMs = Math.max(since - grantTime, requestTime - since);
  if (skewMs < maxClockSkewMs) return { check, level: "ok", message: "it matches this machine's clock" };
  const how = `${formatDuration(skewMs)} ${since > grantTime ? "ahead of" : "behind"} this machine's clock`;
  return {
    check,
    level: "warn",
    message: `it is ${how}: let NTP correct it slowly, because a jump makes leases expire early`,
  };
}

/** Tokens are Unix microseconds, unless an election has put those of ZooKeeper ahead. Another backend starts at `now`. */
function checkTokenLead(token: bigint, now: number): readonly Finding[] {
  const leadMs = Number(token / 1_000n) - now;
  if (leadMs < maxClockSkewMs) return [];
  const lead = `${Math.ceil(leadMs / 60_000)} min`;
  const message = `they are ${lead} ahead of the clock: to switch to another backend, stay on migrate for that long`;
  return [{ check: "tokens", level: "ok", message }];
}

/**
 * Checks `list`, which needs extra permissions on Redis. A failure is only a warning, because locks work without it.
 */
async function checkListing(locks: Locks, key: string): Promise<readonly Finding[]> {
  try {
    for await (const _ of locks.list(key)) break;
    return [];
  } catch (error) {
    return [{ check: "rights", level: "warn", message: `dlock list fails: ${failure("", error).message}` }];
  }
}
