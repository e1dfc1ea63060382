import { setTimeout as sleep } from "node:timers/promises";
import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import { Round, roundTimes } from "./fuzz-round.js";
import type { FuzzSubject } from "./fuzz-subject.js";
import { randomMangle } from "./random-mangle.js";
import type { NamedMangle } from "./random-mangle.js";
import { Random } from "./random.js";

/** The seed of the first round (`DLOCK_FUZZ_SEED`, default 1). Each later round uses the next integer. */
export const fuzzSeed: number = Number(process.env["DLOCK_FUZZ_SEED"] ?? 1);

/** The number of rounds (`DLOCK_FUZZ_ROUNDS`, default 12). */
export const fuzzRounds: number = Number(process.env["DLOCK_FUZZ_ROUNDS"] ?? 12);

/** The test timeout for all rounds of one subject, in milliseconds. */
export const fuzzLimit: number = 60_000 + fuzzRounds * 10_000;

const concurrency = 8;

/** The largest factor by which timeouts are stretched on a busy machine. */
const maxPace = 8;

/** How long a fault-free round takes on an idle machine. */
const idleRoundMs = 500;

/**
 * Corrupts the server's replies in a different way in each round, and checks that:
 *
 * - No error goes uncaught, and every call settles by its deadline.
 * - The provider recovers: it acquires and releases a lock on its next connection, and then closes.
 * - Clients with healthy connections always exclude each other, get increasing fencing tokens, and are never blocked
 *   for longer than a ttl.
 * - The provider behind the faulty link and the healthy clients exclude each other too, provided that the fault only
 *   truncates, stalls, delays or fragments the stream.
 *
 * The last property cannot hold once bytes are altered. A flipped bit in a number looks like a valid grant, and so does
 * a duplicated reply in a protocol without request ids. TCP checksums and TLS protect against those faults.
 */
export async function fuzz(subject: FuzzSubject): Promise<void> {
  const providers = [await subject.openSound(), await subject.openSound()];
  const healthy: Locks[] = [];
  const running = new Map<number, string>();
  const problems: string[] = [];
  const onUncaught = (error: unknown): void => {
    const rounds = [...running].map(([seed, description]) => `${seed} (${description})`).join(", ");
    problems.push(`Uncaught error in one of rounds ${rounds}: ${error instanceof Error ? error.stack : String(error)}`);
  };
  process.on("uncaughtException", onUncaught).on("unhandledRejection", onUncaught);
  try {
    const { length, pace } = await measure(subject, providers);
    const times = roundTimes(subject, pace);
    for (const provider of providers) healthy.push(await createLocks(provider, times));
    let nextSeed = fuzzSeed;
    const runRounds = async (): Promise<void> => {
      while (nextSeed < fuzzSeed + fuzzRounds && problems.length === 0) {
        const seed = nextSeed;
        nextSeed += 1;
        const random = new Random(seed);
        const mangle = randomMangle(random, length);
        const connection = random.below(subject.connections ?? 3);
        const description = `connection ${connection} ${mangle.name}`;
        running.set(seed, description);
        try {
          await new Round(subject, times, healthy, mangle, connection).run();
        } catch (error) {
          problems.push(`seed ${seed}, ${description}: ${error instanceof Error ? error.stack : String(error)}`);
        }
        running.delete(seed);
      }
    };
    await Promise.all(Array.from({ length: concurrency }, runRounds));
    // Give late errors from the last round a moment to surface.
    await sleep(20);
  } finally {
    process.off("uncaughtException", onUncaught).off("unhandledRejection", onUncaught);
    await Promise.all(healthy.map((locks) => locks.close()));
    await Promise.all(providers.map(async (provider) => provider.close?.()));
  }
  if (problems.length > 0) {
    const replay = "DLOCK_FUZZ_SEED=<seed> DLOCK_FUZZ_ROUNDS=1";
    throw new Error(`Fuzzing ${subject.name} failed. To replay a round, set ${replay}.\n${problems.join("\n")}`);
  }
}

/** Runs a fault-free round to measure how many bytes the server sends and how much to stretch the timeouts. */
async function measure(
  subject: FuzzSubject,
  providers: readonly LockProvider[],
): Promise<{ readonly length: number; readonly pace: number }> {
  const times = roundTimes(subject, maxPace);
  const healthy = await Promise.all(providers.map((provider) => createLocks(provider, times)));
  const mangle: NamedMangle = { name: "is healthy", preservesBytes: true, mangle: (chunk) => ({ chunk }) };
  const round = new Round(subject, times, healthy, mangle, 0);
  const since = performance.now();
  try {
    await round.run();
  } finally {
    await Promise.all(healthy.map((locks) => locks.close()));
  }
  if (round.granted < 3) {
    throw new Error(`${subject.name} acquired only ${round.granted} locks in a fault-free round; expected at least 3.`);
  }
  const pace = Math.min(maxPace, Math.ceil((performance.now() - since) / idleRoundMs));
  return { length: round.replyBytes, pace };
}
