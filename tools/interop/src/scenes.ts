import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { type Contender, type Load, now, ttl } from "./contender.js";
import type { Section } from "./history.js";

/** ms that a waiter may need after the end of a ttl: it may poll, and the machine may be busy. */
const slack = 2_000;
/** ms in which a waiter would enter if nothing kept it out. */
const chance = 600;

/** Resolves with the path of a file that has the number 0, and goes with the test. */
export async function newCounter(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "dlock-interop-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "counter"), "0");
  return join(folder, "counter");
}

/** All processes count up one number at the same time. */
export async function count(all: readonly Contender[], load: Load, counter?: string): Promise<readonly Section[]> {
  const file = counter ?? (await newCounter());
  return (await Promise.all(all.map((one) => one.count(file, load)))).flat();
}

/** The waiter asks while the holder has the lock, and gets it when the holder releases it after `time` ms. */
export async function handOver(holder: Contender, waiter: Contender, time = chance): Promise<readonly Section[]> {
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

/** The holder is stopped until the waiter has the lock. Then it goes on and releases: that must not let the third one in. */
export async function stop(holder: Contender, waiter: Contender, third: Contender): Promise<readonly Section[]> {
  const [stopped, next] = await strike(holder, waiter, "SIGSTOP");
  const last = third.acquire();
  holder.signal("SIGCONT");
  const released = holder.release();
  // A library that never renews has no time to wait for a holder that has to connect again.
  if (!waiter.side.neverRenews) await released;
  await sleep(chance);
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
  await sleep(chance);
  holder.signal(signal);
  return [{ ...held, to: held.asked + ttl, passedBy: now() + ttl + slack }, await next];
}

async function leave(holder: Contender, held: Omit<Section, "to">): Promise<Section> {
  const to = now();
  await holder.release();
  return { ...held, to };
}
