import { createInterface } from "node:readline";
import { type ForceReleaseResult, type HolderStatus, isLockError, type Locks, type LockStatus } from "@dlock/core";
import { warnProcess } from "@dlock/core/adapter";
import { exitStatus } from "../terminal/exit-status.js";
import { isForPerson, print, report, toJson } from "../terminal/output.js";
import { statusTable } from "../terminal/status-lines.js";
import { type BackendOptions, withLocks } from "./backend-options.js";
import { withoutPrefix } from "./key-prefix.js";
import { extendGrace } from "./release-grace.js";
import { outcomeLines, planText, waitText } from "./release-messages.js";
import { withFinished } from "./show.js";
import { findUnlistedHolds, type UnlistedHolds } from "./unlisted-hold.js";

/** The options of `dlock release`. Without a token, every hold matches. */
export interface ReleaseOptions extends BackendOptions {
  readonly token?: bigint | undefined;
  readonly yes?: boolean | undefined;
  /** In milliseconds. */
  readonly grace: number;
  /** True if the user did not pass `--grace`. */
  readonly isDefaultGrace: boolean;
}

/** Displays the matching holds, prompts for confirmation, and ends them. Resolves with the exit status. */
export function release(givenKey: string, options: ReleaseOptions): Promise<number> {
  const { token, yes, json } = options;
  return withLocks(options, async (locks) => {
    const key = withoutPrefix(locks, givenKey);
    // A standby does not know all the holds of its primary.
    let isReadOnly = false;
    locks.on("warning", (warning) => {
      warnProcess(warning);
      if (warning.code === "READ_ONLY") isReadOnly = true;
    });
    const reportNothingEnded = async (results: readonly ForceReleaseResult[]): Promise<number> => {
      const unlisted = await findUnlistedHolds(locks, key, { token, mayWrite: results.length > 0 });
      // An older holder is enough to make `forceRelease` uncertain, and it gets its own message.
      const hasOtherDoubt = !unlisted.mayBeMigrating && results.some(({ certain }) => !certain);
      const isComplete = unlisted.isComplete && !isReadOnly && !hasOtherDoubt;
      return reportNoMatch(key, { ...unlisted, isComplete }, options);
    };

    const status = await locks.inspect(key);
    const holders = status.holders.filter(({ fencingToken }) => token === undefined || fencingToken === token);
    // `forceRelease` could end an unlisted hold, so it must not run without confirmation.
    if (holders.length === 0 && !yes) return reportNothingEnded([]);
    const grace = await plan(locks, key, { ...status, holders, waiters: [] }, options);
    if (grace === undefined) return exitStatus.no;

    const results = await endHolds(locks, key, holders, { ...options, grace });
    const ended = results.flatMap((result) => result.ended);
    if (ended.length === 0) return reportNothingEnded(results);
    const certain = results.every((result) => result.certain);
    if (json) await print(toJson({ key, ended, certain }));
    else await print(results.flatMap((result) => outcomeLines(key, result)).join("\n"));
    return exitStatus.ok;
  });
}

/** Shows the plan and has it confirmed. Resolves with the grace, or with `undefined` if the user declines. */
async function plan(
  locks: Locks,
  key: string,
  status: LockStatus,
  { yes, json, grace: givenGrace, isDefaultGrace }: ReleaseOptions,
): Promise<number | undefined> {
  if (status.holders.length === 0 || (yes && json)) return givenGrace;
  const shown = await withFinished(locks, status);
  // A script may have a time limit.
  const mayExtend = isDefaultGrace && !yes && isForPerson(process.stderr, json);
  let grace = mayExtend ? extendGrace(givenGrace, shown.holders) : givenGrace;
  tell(...statusTable([shown]), planText(shown.holders, grace));
  if (!yes && !(await confirm())) {
    tell("Nothing was released.");
    return undefined;
  }
  if (mayExtend) {
    // The holder may have renewed its lease while the prompt was open.
    const tokens = new Set(status.holders.map(({ fencingToken }) => fencingToken));
    const { holders } = await withFinished(locks, await locks.inspect(key));
    const confirmed = holders.filter(({ fencingToken }) => tokens.has(fencingToken));
    grace = extendGrace(grace, confirmed);
  }
  if (grace > 0) tell(waitText(shown.holders, grace));
  return grace;
}

function tell(...lines: readonly string[]): void {
  process.stderr.write(`${lines.join("\n")}\n`);
}

/** Reports that no hold matches. Resolves with the exit status. */
async function reportNoMatch(
  key: string,
  { candidates, isComplete, mayBeMigrating }: UnlistedHolds,
  { token, yes, json }: ReleaseOptions,
): Promise<number> {
  const holds = candidates.map(
    ({ owner, fencingToken }) => `the hold of ${owner}, which shows token ${fencingToken} now`,
  );
  if (json) {
    await print(toJson({ key, ended: [], certain: isComplete && !mayBeMigrating && holds.length === 0 }));
  } else if (holds.length > 0) {
    const subject = token === undefined ? `"${key}" may still have` : `token ${token} may be`;
    const advice = `use that token, or --any${yes ? "" : ", with --yes"}`;
    report(`nothing was released, but ${subject} ${holds.join(", or ")}: ${advice}`, json);
  } else if (isComplete && mayBeMigrating) {
    const reason = "during a migration, its holder can be listed with a smaller token";
    const advice = "look for its owner with dlock inspect, and use the token shown there";
    report(`"${key}" lists no hold with token ${token}, but ${reason}: ${advice}`, json);
  } else if (isComplete) {
    report(`"${key}" has no hold ${token === undefined ? "to end" : `with token ${token}`}`, json);
  } else {
    const advice = yes ? "check the backend with dlock doctor, and try again" : "add --yes to try to end it";
    report(`"${key}" lists no matching hold, but an unlisted one may exist: ${advice}`, json);
  }
  return exitStatus.no;
}

/**
 * After a prompt, ends each hold by its token, because another client may have acquired the lock in the meantime.
 * Resolves with no results if no hold matches and the backend does not support the release.
 */
async function endHolds(
  locks: Locks,
  key: string,
  holders: readonly HolderStatus[],
  { token, yes, grace }: ReleaseOptions,
): Promise<readonly ForceReleaseResult[]> {
  const tokens = token === undefined ? holders.map(({ fencingToken }) => fencingToken) : [token];
  try {
    // A quorum with a silent member may have a hold that `inspect` does not show.
    if (token === undefined && yes) return [await locks.forceRelease(key, { any: true, grace })];
    return await Promise.all(tokens.map((fencingToken) => locks.forceRelease(key, { fencingToken, grace })));
  } catch (error) {
    // A third-party adapter may not support release by token. With `--any`, fall back to ending all holds.
    const isUnsupported = isLockError(error, "LOCK_CONFIG") && error.field === "forceRelease";
    if (isUnsupported && holders.length === 0) return [];
    if (token !== undefined || !isUnsupported) throw error;
    return [await locks.forceRelease(key, { any: true, grace })];
  }
}

async function confirm(): Promise<boolean> {
  if (!process.stdin.isTTY) {
    throw new Error("nothing was released: there is no terminal to prompt for confirmation, so add --yes");
  }
  process.stderr.write("Release it? [y/N] ");
  for await (const reply of createInterface({ input: process.stdin })) {
    process.stdin.destroy();
    return /^y(es)?$/i.test(reply.trim());
  }
  return false;
}
