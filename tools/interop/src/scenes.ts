import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { type Contender, type Load, now, ttl } from "./contender.js";
import type { Section } from "./history.js";

/** The extra time that a waiter may take after a lease expires, because of polling or a busy machine. */
const slackMs = 2_000;
/** Long enough for a waiter to enter if the lock did not exclude it. */
const observationMs = 600;

/** Creates a counter file that is deleted after the test, and resolves with its path. */
export async function newCounter(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "dlock-interop-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "counter"), "0");
  return join(folder, "counter");
}

/** All processes increment one counter concurrently. */
export async function count(all: readonly Contender[], load: Load, counter?: string): Promise<readonly Section[]> {
  const file = counter ?? (await newCounter());
  return (await Promise.all(all.map((one) => one.count(file, load)))).flat();
}

/** The waiter requests a held lock, and acquires it when the holder releases it after `time` milliseconds. */
export async function handOver(
  holder: Contender,
  waiter: Contender,
  time = observationMs,
): Promise<readonly Section[]> {
  const held = await holder.acquire();
  const next = waiter.acquire();
  await sleep(time);
  return [await leave(holder, held), await leave(waiter, await next)];
}

/** The holder is killed while the waiter waits. */
export async function kill(holder: Contender, waiter: Contender): Promise<readonly Section[]> {
  const [dead, next] = await strike(holder, waiter, "SIGKILL");
  return [dead, await leave(waiter, next)];
}

/**
 * Pauses the holder until the waiter has the lock. The holder's stale release must then not admit the third process.
 */
export async function stop(holder: Contender, waiter: Contender, third: Contender): Promise<readonly Section[]> {
  const [stopped, next] = await strike(holder, waiter, "SIGSTOP");
  const last = third.acquire();
  holder.signal("SIGCONT");
  const released = holder.release();
  // Without renewal, the waiter's lease could expire while the old holder reconnects.
  if (!waiter.side.neverRenews) await released;
  await sleep(observationMs);
  const sections = [stopped, await leave(waiter, next), await leave(third, await last)];
  await released;
  return sections;
}

async function strike(
  holder: Contender,
  waiter: Contender,
  signal: NodeJS.Signals,
): Promise<readonly [Section, Omit<Section, "to">]> {
  const held = await holder.acquire();
  const next = waiter.acquire();
  await sleep(observationMs);
  holder.signal(signal);
  return [{ ...held, to: held.asked + ttl, takeoverDeadline: now() + ttl + slackMs }, await next];
}

async function leave(holder: Contender, held: Omit<Section, "to">): Promise<Section> {
  const to = now();
  await holder.release();
  return { ...held, to };
}
