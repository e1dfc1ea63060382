import type { ForceReleaseResult, HolderStatus } from "@dlock/core";
import { printable } from "@dlock/core/adapter";
import { formatDuration } from "../terminal/duration.js";
import type { ShownHolder } from "../terminal/status-lines.js";
import { maxAdvisedGraceMs, remainingLeaseMs } from "./release-grace.js";

export function planText(holders: readonly ShownHolder[], grace: number): string {
  if (holders.every(({ finished }) => finished)) {
    return "This job has finished. You can rerun it without a release: dlock once KEY --now -- COMMAND";
  }
  if (grace === 0) return "The lock is freed immediately, even if its holder is still working.";
  const timeToStop = `Its task then has at most half its ttl, and this command waits up to ${formatDuration(grace)}.`;
  const lines = [`The holder is told to stop at its next renewal. ${timeToStop}`];
  const leaseMs = remainingLeaseMs(holders);
  if (leaseMs > maxAdvisedGraceMs && leaseMs > grace) {
    lines.push("Its lease lasts longer, so it may not find out in time.");
  } else if (leaseMs > grace) {
    // The remaining lease changes with each renewal, so it could be too short by the time that the user has typed it.
    lines.push(
      `It may not find out in time. --grace ${formatDuration(maxAdvisedGraceMs)} waits only as long as needed.`,
    );
  }
  return [...lines, "If its process is dead, --grace 0 frees the lock immediately."].join("\n");
}

export function waitText(holders: readonly HolderStatus[], grace: number): string {
  const who = holders.length === 1 ? holders[0]?.owner : "the holders";
  return printable(`Waiting up to ${formatDuration(grace)} for ${who} to release the lock, or for it to expire...`);
}

export function outcomeLines(key: string, { ended, certain }: ForceReleaseResult): readonly string[] {
  const verdict = (owner: string): string =>
    certain
      ? `${owner} has certainly stopped, unless its task ignores the lock's signal.`
      : `It is not certain that ${owner} has stopped. If its process is still working, stop it.`;
  return ended.map(({ owner }) => printable(`Released "${key}". ${verdict(owner)}`));
}
