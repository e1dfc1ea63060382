import { Socket } from "node:net";
import { inspect } from "node:util";
import { isLockError } from "@dlock/core";
import type { Random } from "@dlock/testbed/random";
import { afterEach, beforeEach, expect, vi } from "vitest";

/** Every password consists of this marker and punctuation, so that an error cannot show a part of it unnoticed. */
export const marker = "Zqxjv";

const insertions = [...Array.from("?&#;,/:@=%+ \"'\\[]{}$.-0é\n"), "%26", "%00", "://", "${", "999999999999999999999"];

/** Inserts, deletes, repeats or cuts off text, one to three times. */
export function mutate(random: Random, text: string): string {
  let result = text;
  for (let edits = 1 + random.below(3); edits > 0; edits--) {
    const at = random.below(result.length + 1);
    const [head, tail] = [result.slice(0, at), result.slice(at)];
    const length = 1 + random.below(4);
    const inserted = head + random.pick(insertions) + tail;
    result = random.pick([inserted, inserted, head + tail.slice(length), head + tail.slice(0, length) + tail, head]);
  }
  return result;
}

/** Resolves with the result, or with `undefined` after a `LockError` that shows no secret. Anything else fails. */
export async function parsed<Result>(
  input: string,
  parse: () => Result,
  secret: string = marker,
): Promise<Awaited<Result> | undefined> {
  try {
    return await parse();
  } catch (error) {
    const shown = inspect(error, { depth: null, maxStringLength: null });
    if (!isLockError(error)) expect.fail(`${JSON.stringify(input)} gave an untyped error: ${shown}`);
    if (shown.toLowerCase().includes(secret.toLowerCase())) expect.fail(`${JSON.stringify(input)} leaked: ${shown}`);
    return undefined;
  }
}

/** A mutated URL can name any host, so no test of this file may open a connection. */
export function forbidConnections(): void {
  const connect = vi.fn(() => expect.fail("A parser tried to connect."));
  beforeEach(() => {
    vi.spyOn(Socket.prototype, "connect").mockImplementation(connect);
    for (const name of ["PGSSLMODE", "PGHOST", "PGSSLNEGOTIATION"]) vi.stubEnv(name, undefined);
  });
  afterEach(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
    expect(connect).not.toHaveBeenCalled();
  });
}
