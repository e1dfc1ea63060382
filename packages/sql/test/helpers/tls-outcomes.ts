import { Stopwatch } from "@dlock/conformance";
import { createLocks, LockConfigError, type LockError } from "@dlock/core";
import type { Strategy } from "@dlock/sql";
import { assertFasterThan } from "@dlock/testbed/kit";
import { expect, onTestFinished } from "vitest";
import { newKey } from "./server.js";

export const strategies: readonly Strategy[] = ["version", "for-update", "advisory"];

export async function refusalOf(where: string | { readonly url: string; readonly tls?: unknown }): Promise<LockError> {
  try {
    const locks = await createLocks(where, { backendTimeout: 5_000 });
    onTestFinished(() => locks.close());
    await locks.tryAcquire("k");
  } catch (error) {
    return error as LockError;
  }
  throw new Error("it was not refused");
}

export async function works(where: {
  readonly url: string;
  readonly tls?: object;
  readonly strategy?: Strategy;
}): Promise<void> {
  const locks = await createLocks(where, { connect: true });
  onTestFinished(() => locks.close());
  const lock = await locks.acquire(newKey());
  await lock.extend(5_000);
  await lock.release();
  await locks.close();
}

/** Expects an immediate rejection from every entry point, with advice in the message. */
export async function refuses(
  where: { readonly url: string; readonly tls?: object },
  ...words: readonly (string | RegExp)[]
) {
  const refuse = async (strategy: Strategy): Promise<void> => {
    const locks = await createLocks({ ...where, strategy });
    onTestFinished(() => locks.close());
    for (const send of [
      () => locks.tryAcquire("k"),
      () => locks.acquire("k"),
      () => createLocks({ ...where, strategy }, { connect: true }),
    ]) {
      const beforeWatch = new Stopwatch();
      const error = await send().catch((failure: unknown) => failure);
      expect(error).toBeInstanceOf(LockConfigError);
      for (const word of words) expect((error as LockError).message).toMatch(word);
      assertFasterThan(await beforeWatch.elapsed(), 4_000);
    }
    const beforeWatch = new Stopwatch();
    await locks.close();
    assertFasterThan(await beforeWatch.elapsed(), 2_000);
  };
  await Promise.all(strategies.map(refuse));
}
