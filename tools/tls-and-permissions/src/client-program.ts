// A client, in a process of its own: which authorities Node trusts is said when it starts, and nothing that is thrown may go unseen.
import { inspect } from "node:util";
import { Stopwatch } from "@dlock/conformance";
import { createLocks } from "@dlock/core";
import type { Entry } from "./case.js";
import type { Answer } from "./client.js";

process.on("message", (entry: Entry) => void tryOnce(entry).then((answer) => process.send?.(answer)));

/** A busy machine may take longer for several handshakes than the second that a member of a quorum has. */
const patience = { memberTimeout: 20_000 };

async function tryOnce(asked: Entry): Promise<Answer> {
  const watch = new Stopwatch();
  const entry = asked.url.startsWith("redis+quorum:") ? { ...patience, ...asked } : asked;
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

function describe(error: unknown): Omit<Answer, "ms"> {
  const { name, code, message } = error as Error & { readonly code?: string };
  const everything = [inspect(error, { depth: 8, showHidden: true }), JSON.stringify(error), String(error)].join("\n");
  return { printed: `${name} ${code}: ${message}`, everything };
}
