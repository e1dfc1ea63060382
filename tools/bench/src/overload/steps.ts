import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { comparisons } from "../subjects/all-comparisons.js";

/** One measurement, which runs in a process of its own so that its peak memory is known. */
export interface Step {
  readonly kind: "capacity" | "burst" | "set" | "surge" | "freeze";
  readonly url: string;
  /** The number of keys in a burst or a set, and the capacity for a surge or a freeze. */
  readonly size: number;
  /** The comparison whose peer, or else bare driver, runs instead of dlock. */
  readonly peerOf?: string;
}

export interface StepResult {
  /** Successes per second. In a surge, those of its worst two seconds after the first two. */
  readonly rate: number;
  readonly failures: number;
  /** From the end of a surge or a freeze until the first call after which none failed or took over a second. */
  readonly recoveryMs: number;
  readonly megabytes: number;
  readonly hasLostLock: boolean;
}

/** Acquires and releases a new key, and resolves with the time at which it had the lock. */
type Cycle = () => Promise<number>;
type Figures = Partial<Pick<StepResult, "rate" | "failures" | "recoveryMs">>;

export const freezeMs = 5_000;
export const observedRecoveryMs = 4_000;
const surgeMs = 10_000;
const sliceMs = 2_000;
const waitTimeout = 2_000;

let keyCount = 0;

function newKey(): string {
  keyCount += 1;
  return `${process.pid}:${keyCount}`;
}

/** `onReady` is called after the warm-up, which is when a freeze has to begin. */
export async function runStep({ kind, url, size, peerOf }: Step, onReady: () => void): Promise<StepResult> {
  const locks = peerOf === undefined ? await createLocks(url, { on: { warning() {} } }) : undefined;
  const bystander = await locks?.acquire(newKey());
  const options: { waitTimeout?: number } = {};
  const cycle = locks ? () => locks.withLock(newKey(), options, () => performance.now()) : await openPeer(peerOf, url);
  await capacity(cycle, 2_000);
  // The warm-up has no timeout, because opening a whole pool can take longer on a busy machine.
  if (kind === "surge" || kind === "freeze") options.waitTimeout = waitTimeout;
  onReady();
  const measure: Record<Step["kind"], () => Promise<Figures>> = {
    capacity: () => capacity(cycle, 3_000),
    burst: () => burst(cycle, size),
    async set() {
      const since = performance.now();
      const set = await locks?.acquireAll(Array.from({ length: size }, newKey));
      const isReleased = await set?.release();
      return { rate: rateSince(since, size), failures: isReleased ? 0 : 1 };
    },
    surge: () => openLoop(cycle, 3 * size, surgeMs, size / 2),
    freeze: () => openLoop(cycle, size / 2, freezeMs, size / 2),
  };
  const { rate = 0, failures = 0, recoveryMs = 0 } = await measure[kind]();
  const megabytes = Math.round(process.resourceUsage().maxRSS / 1_024);
  return { rate, failures, recoveryMs, megabytes, hasLostLock: bystander?.certainFor() === 0 };
}

async function openPeer(comparison: string | undefined, url: string): Promise<Cycle> {
  const subjects = comparisons.find(({ name }) => name === comparison)?.subjects ?? [];
  const peer = subjects.find(({ name }) => name === "redis-semaphore") ?? subjects[0];
  if (peer === undefined || !("load" in peer)) throw new Error(`${comparison} has no peer.`);
  const locker = await (await peer.load())(url);
  return async () => {
    const release = await locker.acquire(newKey());
    const acquiredAt = performance.now();
    await release();
    return acquiredAt;
  };
}

function rateSince(since: number, count: number): number {
  return (count * 1_000) / (performance.now() - since);
}

async function capacity(cycle: Cycle, ms: number): Promise<Figures> {
  const since = performance.now();
  let count = 0;
  const caller = async (): Promise<void> => {
    for (; performance.now() - since < ms; count++) await cycle();
  };
  await Promise.all(Array.from({ length: 64 }, caller));
  return { rate: rateSince(since, count) };
}

async function burst(cycle: Cycle, size: number): Promise<Figures> {
  const since = performance.now();
  const outcomes = await Promise.allSettled(Array.from({ length: size }, cycle));
  const failures = outcomes.filter(({ status }) => status === "rejected").length;
  return { rate: rateSince(since, size - failures), failures };
}

/** Calls at `firstRate` for `firstMs` and then at `laterRate`, whether or not the earlier calls have finished. */
async function openLoop(cycle: Cycle, firstRate: number, firstMs: number, laterRate: number): Promise<Figures> {
  const since = performance.now();
  const elapsedMs = (): number => performance.now() - since;
  const slices = Array<number>(Math.floor(firstMs / sliceMs)).fill(0);
  const totals = { sent: 0, succeeded: 0, failures: 0, recoveryMs: 0 };
  const record = (calledMs: number, acquiredMs: number | undefined): void => {
    const isSuccess = acquiredMs !== undefined;
    const slice = Math.floor(elapsedMs() / sliceMs);
    totals[isSuccess ? "succeeded" : "failures"] += 1;
    // A peer has no timeout for a request, but its callers are no more patient than dlock's.
    const isInTime = isSuccess && acquiredMs - calledMs <= waitTimeout;
    if (isInTime && slices[slice] !== undefined) slices[slice] += 1;
    const isNormal = isSuccess && elapsedMs() - calledMs < 1_000;
    if (!isNormal) totals.recoveryMs = Math.max(totals.recoveryMs, calledMs - firstMs);
  };
  while (elapsedMs() < firstMs + observedRecoveryMs) {
    const ms = elapsedMs();
    const due = (firstRate * Math.min(ms, firstMs) + laterRate * Math.max(0, ms - firstMs)) / 1_000;
    for (; totals.sent < due; totals.sent++) {
      cycle().then(
        (acquiredAt) => record(ms, acquiredAt - since),
        () => record(ms, undefined),
      );
    }
    await sleep(5);
  }
  // A peer can take minutes to work off its calls, and one that is still pending by now was not normal anyway.
  const isPending = (): boolean => totals.succeeded + totals.failures < totals.sent;
  while (isPending() && elapsedMs() < firstMs + observedRecoveryMs + waitTimeout) await sleep(20);
  if (isPending()) totals.recoveryMs = observedRecoveryMs;
  return { ...totals, rate: (Math.min(...slices.slice(1)) * 1_000) / sliceMs };
}
