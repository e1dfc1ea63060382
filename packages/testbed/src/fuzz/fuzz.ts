import { setTimeout as sleep } from "node:timers/promises";
import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import { Round, roundTimes } from "./fuzz-round.js";
import { fuzzRounds, fuzzSeed } from "./fuzz-settings.js";
import type { FuzzSubject } from "./fuzz-subject.js";
import { randomMangle } from "./random-mangle.js";
import type { NamedMangle } from "./random-mangle.js";
import { Random } from "./random.js";

const atOnce = 8;

/** How many times longer a busy machine may take for an answer than a quiet one. */
const slowest = 8;

/** Time in ms in which a quiet machine does a round that nothing disturbs. */
const quietRound = 500;

/**
 * Spoils the server's answers in a different way in each round, and checks that
 *
 * - no error is uncaught, and every call settles by its deadline;
 * - the same provider takes and releases locks on its next, sound connection, and closes;
 * - holders with sound connections always exclude each other, their tokens grow, and nothing keeps them out for longer than a ttl;
 * - the provider behind the link and the sound ones exclude each other too, as long as the bytes that arrive are those that the server sent,
 *   in their order (the connection breaks off, falls silent, is late or delivers pieces).
 *
 * The last point cannot be demanded when bytes were changed: a changed bit in a number, or an answer that arrives twice where answers carry
 * no request number, looks like a valid grant. TCP checksums and TLS protect against that.
 */
export async function fuzz(subject: FuzzSubject): Promise<void> {
  const providers = [await subject.openSound(), await subject.openSound()];
  const sound: Locks[] = [];
  const running = new Map<number, string>();
  const problems: string[] = [];
  const note = (error: unknown): void => {
    const rounds = [...running].map(([seed, what]) => `${seed} (${what})`).join(", ");
    problems.push(`uncaught in one of the rounds ${rounds}: ${error instanceof Error ? error.stack : String(error)}`);
  };
  process.on("uncaughtException", note).on("unhandledRejection", note);
  try {
    const { length, pace } = await measure(subject, providers);
    const times = roundTimes(subject, pace);
    for (const provider of providers) sound.push(await createLocks(provider, times));
    let next = fuzzSeed;
    const runRounds = async (): Promise<void> => {
      while (next < fuzzSeed + fuzzRounds && problems.length === 0) {
        const seed = next++;
        const random = new Random(seed);
        const mangle = randomMangle(random, length);
        const connection = random.below(subject.connections ?? 3);
        const what = `connection ${connection} ${mangle.name}`;
        running.set(seed, what);
        try {
          await new Round(subject, times, sound, mangle, connection).run();
        } catch (error) {
          problems.push(`seed ${seed}, ${what}: ${error instanceof Error ? error.stack : String(error)}`);
        }
        running.delete(seed);
      }
    };
    await Promise.all(Array.from({ length: atOnce }, runRounds));
    // Errors of the last round may still be thrown.
    await sleep(20);
  } finally {
    process.off("uncaughtException", note).off("unhandledRejection", note);
    await Promise.all(sound.map((locks) => locks.close()));
    await Promise.all(providers.map(async (provider) => provider.close?.()));
  }
  if (problems.length > 0) {
    throw new Error(`${subject.name}; again: DLOCK_FUZZ_SEED=<seed> DLOCK_FUZZ_ROUNDS=1\n${problems.join("\n")}`);
  }
}

/** Resolves with the number of bytes that the server answers in a round without any fault, and with how much time the others need. */
async function measure(
  subject: FuzzSubject,
  providers: readonly LockProvider[],
): Promise<{ readonly length: number; readonly pace: number }> {
  const times = roundTimes(subject, slowest);
  const sound = await Promise.all(providers.map((provider) => createLocks(provider, times)));
  const mangle: NamedMangle = { name: "is sound", truthful: true, mangle: (chunk) => ({ chunk }) };
  const round = new Round(subject, times, sound, mangle, 0);
  const since = performance.now();
  try {
    await round.run();
  } finally {
    await Promise.all(sound.map((locks) => locks.close()));
  }
  if (round.granted < 3) {
    throw new Error(`${subject.name}: in a round that nothing disturbs, ${round.granted} locks were taken`);
  }
  const pace = Math.min(slowest, Math.ceil((performance.now() - since) / quietRound));
  return { length: round.answered, pace };
}
