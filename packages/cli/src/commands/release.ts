import { createInterface } from "node:readline";
import { type ForceReleaseResult, type HolderStatus, isLockError, type Locks } from "@dlock/core";
import { printable, warnProcess } from "@dlock/core/adapter";
import { formatDuration } from "../terminal/duration.js";
import { exitStatus } from "../terminal/exit-status.js";
import { print, report, toJson } from "../terminal/output.js";
import { statusLines } from "../terminal/status-lines.js";
import { type BackendOptions, withLocks } from "./backend-options.js";
import { withoutPrefix } from "./key-prefix.js";
import { withFinished } from "./show.js";
import { findUnlistedHolds, type UnlistedHolds } from "./unlisted-hold.js";

/** A longer `--grace` is never suggested: such a lease usually belongs to a finished job, which no longer renews it. */
const maxAdvisedGraceMs = 600_000;

/** The options of `dlock release`. Without a token, every hold matches. */
export interface ReleaseOptions extends BackendOptions {
  readonly token?: bigint | undefined;
  readonly yes?: boolean | undefined;
  /** In milliseconds. */
  readonly grace: number;
}

/** Displays the matching holds, prompts for confirmation, and ends them. Resolves with the exit status. */
export function release(givenKey: string, options: ReleaseOptions): Promise<number> {
  const { token, yes, grace, json } = options;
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
    if (holders.length > 0 && !(yes && json)) {
      const lines = [
        ...statusLines(await withFinished(locks, { ...status, holders, waiters: [] })),
        describePlan(holders, grace),
      ];
      process.stderr.write(`${lines.join("\n")}\n`);
    }
    if (!yes && !(await confirm())) return exitStatus.no;

    const results = await endHolds(locks, key, holders, options);
    const ended = results.flatMap((result) => result.ended);
    if (ended.length === 0) return reportNothingEnded(results);
    const certain = results.every((result) => result.certain);
    if (json) await print(toJson({ key, ended, certain }));
    else await print(results.flatMap((result) => describeOutcome(key, result)).join("\n"));
    return exitStatus.ok;
  });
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

function describePlan(holders: readonly HolderStatus[], grace: number): string {
  const notice = `The holder is notified at its next renewal, and has ${formatDuration(grace)} to release the lock.`;
  const maxExpiresInMs = Math.max(...holders.map(({ expiresIn = 0 }) => expiresIn));
  if (maxExpiresInMs <= grace || !Number.isFinite(maxExpiresInMs)) return notice;
  const safe = maxExpiresInMs <= maxAdvisedGraceMs ? `: --grace ${Math.ceil(maxExpiresInMs / 1_000)}s is safe` : "";
  return [
    `${notice} Its next renewal may come later than that${safe}.`,
    "If a finished job has left this lease, rerun the job with: dlock once KEY --now -- COMMAND",
    "If the holder's process is dead, --grace 0 frees the lock immediately.",
  ].join("\n");
}

function describeOutcome(key: string, { ended, certain }: ForceReleaseResult): readonly string[] {
  const how = (owner: string): string =>
    certain
      ? `the hold of ${owner} has ended: its holder was notified, or its lease expired`
      : `the hold of ${owner} has ended without confirmation from its holder, which may still be running`;
  return ended.map(({ owner }) => printable(`${key}  ${how(owner)}`));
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
