// One `leader` for each key, spread over a fleet of processes.
//
// 1. A process reads its keys again and again (key-list.ts).
// 2. Once it has a list, it holds a read lock on `NAME:`. The holders of that lock are the fleet (membership.ts),
//    apart from newcomers that do not count yet (roster.ts).
// 3. From the keys and the fleet, every process computes the same home for each key (assignment.ts).
// 4. A process campaigns for the keys whose home it is, and stops when the home changes (campaigns.ts).
// 5. A home may be unable to lead a key, so the other processes take turns to check that it has a leader (turns.ts).
//    A process that finds none stands in, until that term ends or the home changes (campaign.ts).
//
// Exclusion rests only on the `leader` of each key. Processes that disagree about the fleet, the keys or the time can
// delay a worker or restart it, but cannot run it twice.
import type { Locks } from "../../api/locks.js";
import type { Signal } from "../../contract/signal.js";
import { LockConfigError } from "../../errors/config-error.js";
import { parseSectionArguments, type SectionArguments } from "../../locks/section-arguments.js";
import { onAbort } from "../../time/on-abort.js";
import { checkLeader } from "../leader/leader-options.js";
import { runUntilStopped } from "../leader/run-until-stopped.js";
import { Campaigns } from "./campaigns.js";
import type { Context } from "./context.js";
import { checkBackend } from "./key-check.js";
import { KeyList } from "./key-list.js";
import type { LeadEachOptions, LeadEachTask } from "./lead-each-options.js";
import { Membership } from "./membership.js";

/**
 * Runs `task` for each key in one process at a time, and spreads the keys evenly over all processes that use the same
 * `name`. Each key is a `leader` named `name:key`, with the same term, warning and shutdown. It rejects only if it
 * cannot join the other processes.
 *
 * @example
 * ```ts
 * import { setTimeout as sleep } from "node:timers/promises";
 * import { leadEach } from "@dlock/core/recipes";
 *
 * await leadEach(locks, "sync", { keys: ["ada", "grace"] }, async (term, key) => {
 *   while (!term.signal.aborted) {
 *     console.log("Syncing the mailbox of", key);
 *     await sleep(1_000);
 *   }
 * });
 * ```
 */
export function leadEach(locks: Locks, name: string, options: LeadEachOptions, task: LeadEachTask): Promise<void>;
export async function leadEach(
  locks: Locks,
  name: string,
  ...rest: SectionArguments<LeadEachOptions, LeadEachTask>
): Promise<void> {
  const { options, task } = parseSectionArguments("leadEach", name, rest);
  const settings = checkLeader(locks, name, options, "keys", "signal");
  const { keys, signal, ...leaderOptions } = { ...options };
  if (typeof keys !== "function" && !Array.isArray(keys)) {
    throw new LockConfigError("keys", keys, "an array of strings, or a function that returns them", name);
  }
  const checkKey = checkBackend(locks, name);
  await runUntilStopped(locks, signal, (stop) =>
    spread({ locks, name, settings, leaderOptions, task, keys, checkKey }, stop),
  );
}

async function spread(call: Omit<Context, "stop">, signal: Signal): Promise<void> {
  const stop = new AbortController();
  onAbort(signal, () => stop.abort(signal.reason));
  const context = { ...call, stop: stop.signal };
  const membership = new Membership(context);
  const campaigns = new Campaigns(context, membership.self);
  try {
    // A process without a list must not join, because it would be the home of keys that it does not know.
    await new KeyList(context, (keys) => campaigns.setKeys(keys)).start();
    await membership.follow((fleet) => campaigns.setFleet(fleet));
  } finally {
    // After a failure, no worker may outlive the call.
    stop.abort();
    await campaigns.ended();
  }
}
