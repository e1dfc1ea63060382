import { createInterface } from "node:readline";
import { type ForceReleaseResult, type HolderStatus, isLockError, type Locks, type LockStatus } from "@dlock/core";
import { printable } from "@dlock/core/adapter";
import { formatDuration } from "../terminal/duration.js";
import { exitStatus } from "../terminal/exit-status.js";
import { print, report, toJson } from "../terminal/output.js";
import { statusLines } from "../terminal/status-lines.js";
import { type BackendOptions, withLocks } from "./backend-options.js";

/** A longer lease is usually that of a job, whose process no longer listens. */
const maxAdvisedGraceMs = 600_000;

/** The options of `dlock release`. Without a token, it ends all holds that it has shown. */
export interface ReleaseOptions extends BackendOptions {
  readonly token?: bigint | undefined;
  readonly yes?: boolean | undefined;
  /** ms */
  readonly grace: number;
}

/** Shows the holds that it would end, asks, and ends them. Resolves with the exit status. */
export function release(key: string, options: ReleaseOptions): Promise<number> {
  const { token, yes, grace, json } = options;
  return withLocks(options, async (locks) => {
    const status = await locks.inspect(key);
    const holders = status.holders.filter(({ fencingToken }) => token === undefined || fencingToken === token);
    if (holders.length === 0) return endNothing(status, options);
    if (!(yes && json)) {
      const lines = [...statusLines({ ...status, holders, waiters: [] }), plan(holders, grace)];
      process.stderr.write(`${lines.join("\n")}\n`);
    }
    if (!yes && !(await confirm())) return exitStatus.no;

    const results = await end(locks, key, holders, options);
    const ended = results.flatMap((result) => result.ended);
    if (ended.length === 0) return endNothing({ ...status, holders: [] }, options);
    if (json) await print(toJson({ key, ended, certain: results.every(({ certain }) => certain) }));
    else await print(results.flatMap((result) => outcome(key, result)).join("\n"));
    return exitStatus.ok;
  });
}

/** Says that no hold fits, and names the holders that may have the token all the same. Resolves with the exit status. */
async function endNothing({ key, holders }: LockStatus, { token, json }: ReleaseOptions): Promise<number> {
  const doubts = holders
    .filter(({ tokenMayDiffer, fencingToken }) => tokenMayDiffer && token !== undefined && token < fencingToken)
    .map(({ owner, fencingToken }) => `the hold of ${owner}, which shows token ${fencingToken} now`);
  if (json) await print(toJson({ key, ended: [], certain: doubts.length === 0 }));
  else if (doubts.length === 0) {
    report(`"${key}" has no hold ${token === undefined ? "to end" : `with token ${token}`}`, json);
  } else {
    report(`nothing was released, but token ${token} may be ${doubts.join(", or ")}: use that token, or --any`, json);
  }
  return exitStatus.no;
}

/** Ends the holds by their tokens, because somebody else may have got the lock while the question was open. */
async function end(
  locks: Locks,
  key: string,
  holders: readonly HolderStatus[],
  { token, grace }: ReleaseOptions,
): Promise<readonly ForceReleaseResult[]> {
  try {
    return await Promise.all(holders.map(({ fencingToken }) => locks.forceRelease(key, { fencingToken, grace })));
  } catch (error) {
    // An adapter of a third party may be able to end all holds only.
    if (token !== undefined || !isLockError(error) || error.code !== "LOCK_CONFIG") throw error;
    return [await locks.forceRelease(key, { any: true, grace })];
  }
}

function plan(holders: readonly HolderStatus[], grace: number): string {
  const asked = `The holder is told at its next renewal, and has ${formatDuration(grace)} to give the lock up.`;
  const longest = Math.max(...holders.map(({ expiresIn = 0 }) => expiresIn));
  if (longest <= grace || !Number.isFinite(longest)) return asked;
  const safe = longest <= maxAdvisedGraceMs ? `: --grace ${Math.ceil(longest / 1_000)}s is safe` : "";
  return [
    `${asked} It may not hear of it in that time${safe}.`,
    "If a finished job has left this lease, rerun the job with: dlock once KEY --now -- COMMAND",
    "If the holder's process is dead, --grace 0 frees the lock immediately.",
  ].join("\n");
}

function outcome(key: string, { ended, certain }: ForceReleaseResult): readonly string[] {
  const how = (owner: string): string =>
    certain
      ? `the hold of ${owner} has ended: its holder was told, or it ran out`
      : `the hold of ${owner} has ended without a word from its holder, which may still work`;
  return ended.map(({ owner }) => printable(`${key}  ${how(owner)}`));
}

async function confirm(): Promise<boolean> {
  if (!process.stdin.isTTY) throw new Error("nothing was released: without a terminal to ask in, add --yes");
  process.stderr.write("Release it? [y/N] ");
  for await (const answer of createInterface({ input: process.stdin })) {
    process.stdin.destroy();
    return /^y(es)?$/i.test(answer.trim());
  }
  return false;
}
