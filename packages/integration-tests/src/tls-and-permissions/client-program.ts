// The client runs in its own process, because Node's trusted CAs are fixed at startup, and so that uncaught errors are
// detected.
import { inspect } from "node:util";
import { Stopwatch } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import type { Entry } from "./case.js";
import type { Reply } from "./client.js";

process.on("message", (entry: Entry) => {
  void tryOnce(entry).then((reply) => process.send?.(reply));
});

/** On a busy machine, several handshakes can exceed the one-second default timeout of a quorum member. */
const quorumOptions = { memberTimeout: 20_000 };

async function tryOnce(asked: Entry): Promise<Reply> {
  const watch = new Stopwatch();
  const entry = asked.url.startsWith("redis+quorum:") ? { ...quorumOptions, ...asked } : asked;
  const locks = await createLocks(entry, { backendTimeout: 30_000 }).catch((error: unknown) => error as Error);
  if (locks instanceof Error) return { ...describe(locks), ms: await watch.elapsed() };
  try {
    const lock = await locks.tryAcquire("access");
    const ms = await watch.elapsed();
    await lock?.release();
    return { printed: lock ? `held, token ${lock.fencingToken}` : "not held", everything: "", ms };
  } catch (error) {
    return { ...describe(error), ms: await watch.elapsed() };
  } finally {
    await locks.close();
  }
}

function describe(error: unknown): Omit<Reply, "ms"> {
  const { name, code, message } = error as Error & { readonly code?: string };
  const everything = [inspect(error, { depth: 8, showHidden: true }), JSON.stringify(error), String(error)].join("\n");
  return { printed: `${name} ${code}: ${message}`, everything };
}
