import { randomUUID } from "node:crypto";
import { createLocks, type Finding, isLockError, type Lock, type LockProvider, type Locks } from "@dlock/core";
import { formatDuration } from "../terminal/duration.js";
import { failure } from "./notices.js";

/** ms of a round trip from which on a short section spends most of its time on the way. */
const slowTrip = 250;
/** ms by which clocks may differ without anybody caring. */
const clockTolerance = 2_000;
/** ms for which the second client waits: long enough to take its place in the queue. */
const trialWait = 300;

/** Asks a provider about its server, and tries a lock of its own there. Never rejects. */
export async function examine(provider: LockProvider): Promise<readonly Finding[]> {
  // What core says about waits of this process is not about the backend.
  const open = (): Promise<Locks> => createLocks(provider, { owner: "dlock doctor", on: { warning: () => {} } });
  try {
    await (await createLocks(provider, { connect: true })).close();
  } catch (error) {
    if (isLockError(error) && error.code === "LOCK_CONFIG") return [failure("configuration", error)];
    return [failure(/takes no writes|is a replica/.test(String(error)) ? "replica" : "reachable", error)];
  }
  const server = (await provider.diagnose?.().catch((error: unknown) => [failure("server", error)])) ?? [];
  const found: readonly Finding[] = [{ check: "reachable", level: "ok", message: "the backend answers" }, ...server];
  // A lock would only wait in vain.
  if (server.some(({ check, level }) => ["replica", "reachable"].includes(check) && level === "fail")) return server;
  const clients = [await open(), await open()] as const;
  const trial = await tryLock(provider, ...clients).catch((error: unknown) => [failure("rights", error)]);
  await Promise.all(clients.map((locks) => locks.close()));
  // Missing rights make both fail, and one cause has one line.
  const isRefused = trial.some(({ level }) => level === "fail");
  return [...found.filter(({ check }) => !isRefused || check !== "server"), ...trial];
}

/** Does once what an application does. */
async function tryLock(provider: LockProvider, locks: Locks, other: Locks): Promise<readonly Finding[]> {
  const key = `dlock-doctor:${randomUUID()}`;
  if (locks.guarantees.modes.includes("shared")) await locks.withLock(key, { mode: "shared" }, (lock) => lock.extend());
  let releaseError: unknown;
  locks.on("releaseFailed", ({ error }) => (releaseError = error));
  const asked = Date.now();
  const lock = await locks.acquire(key);
  const granted = Date.now();
  const second = await other.acquire(key, { waitTimeout: trialWait }).catch((error: unknown) => {
    if (!isLockError(error) || error.code !== "LOCK_TIMEOUT") throw error;
  });
  if (second) return [{ check: "exclusion", level: "fail", message: "two clients got the same lock at the same time" }];
  const since = provider.inspect && (await locks.inspect(key)).holders[0]?.since;
  const findings = [await roundTrip(lock), clock(since, asked, granted)];
  if (provider.list) findings.push(...(await listing(locks, key)));
  if (!(await lock.release())) throw releaseError ?? lock.signal.reason;
  return [{ check: "rights", level: "ok", message: "a lock was taken, waited for, renewed and released" }, ...findings];
}

async function roundTrip(lock: Lock): Promise<Finding> {
  const times: number[] = [];
  while (times.length < 5) {
    const start = performance.now();
    await lock.extend();
    times.push(performance.now() - start);
  }
  const [, , median = 0] = times.sort((one, other) => one - other);
  const message = `a renewal takes ${median.toFixed(1)} ms`;
  if (median < slowTrip) return { check: "round trip", level: "ok", message };
  return { check: "round trip", level: "warn", message: `${message}: use a server nearby, and a long ttl` };
}

/** The hold began at `since` by the clock of the server, and between `asked` and `granted` by ours. */
function clock(since: number | undefined, asked: number, granted: number): Finding {
  const check = "clock";
  if (since === undefined) {
    return { check, level: "warn", message: "the backend tells no time, or one that is days ahead: look at its clock" };
  }
  const off = Math.max(since - granted, asked - since);
  if (off < clockTolerance) return { check, level: "ok", message: "it agrees with that of this machine" };
  const how = `${formatDuration(off)} ${since > granted ? "ahead of" : "behind"} that of this machine`;
  return { check, level: "warn", message: `it is ${how}: let NTP correct it slowly, because a jump ends leases early` };
}

/** Locks work without it, and on Redis it needs more rights. */
async function listing(locks: Locks, key: string): Promise<readonly Finding[]> {
  try {
    for await (const _ of locks.list(key)) break;
    return [];
  } catch (error) {
    return [{ check: "rights", level: "warn", message: `dlock list fails: ${failure("", error).message}` }];
  }
}
