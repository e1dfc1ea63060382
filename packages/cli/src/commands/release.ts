import { createInterface } from "node:readline";
import { type ForceReleaseResult, type HolderStatus, isLockError, type Locks } from "@dlock/core";
import { printable } from "@dlock/core/adapter";
import { formatDuration } from "../terminal/duration.js";
import { exitStatus } from "../terminal/exit-status.js";
import { print, report, toJson } from "../terminal/output.js";
import { statusLines } from "../terminal/status-lines.js";
import { type BackendOptions, withLocks } from "./backend-options.js";
import { mayHaveUnlistedHold } from "./unlisted-hold.js";

/** A longer `--grace` is never suggested: such a lease usually belongs to a finished job, which no longer renews it. */
const maxAdvisedGraceMs = 600_000;

/** The options of `dlock release`. Without a token, every hold matches. */
export interface ReleaseOptions extends BackendOptions {
  readonly token?: bigint | undefined;
  readonly yes?: boolean | undefined;
  /** In milliseconds. */
  readonly grace: number;
}

interface NoMatch {
  /** The holders whose real token may be the requested one, although the backend shows another token. */
  readonly candidates: readonly HolderStatus[];
  readonly certain: boolean;
}

/** Displays the matching holds, prompts for confirmation, and ends them. Resolves with the exit status. */
export function release(key: string, options: ReleaseOptions): Promise<number> {
  const { token, yes, grace, json } = options;
  return withLocks(options, async (locks) => {
    const status = await locks.inspect(key);
    const holders = status.holders.filter(({ fencingToken }) => token === undefined || fencingToken === token);
    // `forceRelease` would find an unlisted hold, but it must not run without confirmation.
    if (holders.length === 0 && !yes) return reportUnlisted(locks, key, status.holders, options);
    if (holders.length > 0 && !(yes && json)) {
      const lines = [...statusLines({ ...status, holders, waiters: [] }), describePlan(holders, grace)];
      process.stderr.write(`${lines.join("\n")}\n`);
    }
    if (!yes && !(await confirm())) return exitStatus.no;

    const results = await endHolds(locks, key, holders, options);
    if (results.length === 0) return reportUnlisted(locks, key, status.holders, options);
    const ended = results.flatMap((result) => result.ended);
    const certain = results.every((result) => result.certain);
    if (ended.length === 0) {
      const candidates = certain ? [] : candidatesAmong((await locks.inspect(key)).holders);
      return reportNoMatch(key, { candidates, certain }, options);
    }
    if (json) await print(toJson({ key, ended, certain }));
    else await print(results.flatMap((result) => describeOutcome(key, result)).join("\n"));
    return exitStatus.ok;
  });
}

function hasAmbiguousToken({ tokenMayDiffer }: HolderStatus): boolean {
  return tokenMayDiffer === true;
}

/** Unless the backend marks some holders, only the oldest can be a local hand-off, because readers join after it. */
function candidatesAmong(holders: readonly HolderStatus[]): readonly HolderStatus[] {
  if (holders.some(hasAmbiguousToken)) return holders.filter(hasAmbiguousToken);
  return holders.filter((holder) => holders.every(({ fencingToken }) => fencingToken >= holder.fencingToken));
}

/** Reports that no listed hold matches, when there is no result of a forced release to take the certainty from. */
async function reportUnlisted(
  locks: Locks,
  key: string,
  listed: readonly HolderStatus[],
  options: ReleaseOptions,
): Promise<number> {
  const certain = !(await mayHaveUnlistedHold(locks, key, options.token));
  return reportNoMatch(key, { candidates: listed.filter(hasAmbiguousToken), certain }, options);
}

/** Reports that no hold matches. Resolves with the exit status. */
async function reportNoMatch(
  key: string,
  { candidates, certain }: NoMatch,
  { token, yes, json }: ReleaseOptions,
): Promise<number> {
  const holds = candidates.map(
    ({ owner, fencingToken }) => `the hold of ${owner}, which shows token ${fencingToken} now`,
  );
  if (json) {
    await print(toJson({ key, ended: [], certain }));
  } else if (holds.length === 0 && !certain && !yes) {
    report(`"${key}" lists no matching hold, but an unlisted one may exist: add --yes to try to end it`, json);
  } else if (holds.length === 0) {
    report(`"${key}" has no hold ${token === undefined ? "to end" : `with token ${token}`}`, json);
  } else {
    report(
      `nothing was released, but ${token === undefined ? "the listed hold" : `token ${token}`} may be ${holds.join(", or ")}: use that token, or --any`,
      json,
    );
  }
  return exitStatus.no;
}

/**
 * Ends each hold by its token, because another client may have acquired the lock while the prompt was open. Resolves
 * with no results if no hold matches and the backend cannot release by token.
 */
async function endHolds(
  locks: Locks,
  key: string,
  holders: readonly HolderStatus[],
  { token, grace }: ReleaseOptions,
): Promise<readonly ForceReleaseResult[]> {
  const tokens = token === undefined ? holders.map(({ fencingToken }) => fencingToken) : [token];
  try {
    // A quorum with a silent member may have a hold that `inspect` does not show.
    if (tokens.length === 0) return [await locks.forceRelease(key, { any: true, grace })];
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
