import { once } from "node:events";
import { Readable, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { streamWithLock } from "@dlock/core/recipes";
import { expect, test } from "vitest";

/** Pipes the source into a destination that stays open, and resolves with the listeners that are left on it. */
async function listenersAfter(source: Readable): Promise<Record<string, number>> {
  const destination = new Writable({ write: (_chunk, _encoding, done) => done() });
  await Promise.all([pipeline(source, destination, { end: false }), once(source, "close")]);
  return Object.fromEntries(["close", "error", "finish"].map((event) => [event, destination.listenerCount(event)]));
}

test("a locked stream leaves no more listeners on its destination than a plain one", async () => {
  await using locks = await createLocks(memoryProvider());
  const open = () => Readable.from([Buffer.from("chunk")]);
  const locked = await streamWithLock(locks, "key", open);
  if (!(locked instanceof Readable)) throw new Error("The result is not a Node stream.");
  expect(await listenersAfter(locked)).toEqual(await listenersAfter(open()));
});
