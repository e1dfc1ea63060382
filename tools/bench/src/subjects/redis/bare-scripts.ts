import { Redis } from "ioredis";
// From the source: the package does not export them, and the build takes them along.
import { currentLayout } from "../../../../../packages/redis/src/client/keys/layout.js";
import { lockKeysOf } from "../../../../../packages/redis/src/client/keys/lock-keys.js";
import { newClaimName, newProcessName } from "../../../../../packages/redis/src/lock/names/claim-name.js";
import { releaseScript } from "../../../../../packages/redis/src/lock/scripts/release.js";
import type { ScriptCall } from "../../../../../packages/redis/src/client/driver/script.js";
import { tryScript } from "../../../../../packages/redis/src/lock/scripts/try.js";
import type { OpenLocker } from "../locker.js";

/**
 * The scripts of dlock, sent by hand: two for a free lock, and a message and a third one for a lock that has to be waited for. What is left of
 * dlock's time belongs to its client.
 */
export const open: OpenLocker = async (url) => {
  const redis = new Redis(url);
  for (const { lua } of [tryScript, releaseScript]) await redis.script("LOAD", lua);
  const run = ({ script, keys, argv }: ScriptCall) => redis.evalsha(script.sha, keys.length, ...keys, ...argv);
  // Later than any clock: the scripts refuse what comes after its deadline.
  const request = { ttl: 30_000, deadline: "9000000000000000", mode: "join", ticket: "", polls: false } as const;
  const [process, owned] = [
    currentLayout.mark + newProcessName(),
    { owner: "bench", mode: "exclusive", limit: 1 } as const,
  ];
  const turns = await openTurns(redis, process);
  return {
    acquire: async (key) => {
      const [keys, claimName] = [lockKeysOf(key), newClaimName(process, owned)];
      const args = { ...request, claimName };
      const ask = async () => tryScript.decode(await run(tryScript.call(keys, args)), args).outcome === "held";
      while (!(await ask())) await turns.next(claimName);
      return () => run(releaseScript.call(keys, { claimName }));
    },
    close: () => Promise.all([redis.quit(), turns.close()]),
  };
};

/** Listens for the messages that tell a claim of this process to ask again. */
async function openTurns(redis: Redis, channel: string) {
  const subscriber = redis.duplicate();
  const waiting = new Map<string, () => void>();
  /** Claims whose message came before the answer to their first question. */
  const early = new Set<string>();
  subscriber.on("message", (_, message: string) => {
    const [delay, claimName = ""] = message.split(" ");
    if (delay !== "0") return;
    const wake = waiting.get(claimName);
    if (wake) wake();
    else early.add(claimName);
    waiting.delete(claimName);
  });
  await subscriber.subscribe(channel);
  return {
    next: async (claimName: string) => {
      if (!early.delete(claimName)) await new Promise<void>((resolve) => waiting.set(claimName, resolve));
    },
    close: () => subscriber.quit(),
  };
}
