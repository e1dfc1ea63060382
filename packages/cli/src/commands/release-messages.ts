import type { ForceReleaseResult, HolderStatus } from "@dlock/core";
import { printable } from "@dlock/core/adapter";
import { formatDuration } from "../terminal/duration.js";
import type { ShownHolder } from "../terminal/status-lines.js";
import { maxAdvisedGraceMs, remainingLeaseMs } from "./release-grace.js";

export function planForPerson(holders: readonly ShownHolder[], grace: number): string {
  if (holders.every(({ finished }) => finished)) {
    return "This job has finished. You can rerun it without a release: dlock once KEY --now -- COMMAND";
  }
  if (grace === 0) return "The lock is freed immediately, even if its holder is still working.";
  const lines = [`The holder is told to stop at its next renewal. ${timeToStop(grace)}`];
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

function timeToStop(grace: number): string {
  return `Its task then has at most half its ttl, and this command waits up to ${formatDuration(grace)}.`;
}

export function waitForPerson(holders: readonly HolderStatus[], grace: number): string {
  const who = holders.length === 1 ? holders[0]?.owner : "the holders";
  return printable(`Waiting up to ${formatDuration(grace)} for ${who} to release the lock, or for it to expire...`);
}

export function outcomeForPerson(key: string, { ended, certain }: ForceReleaseResult): readonly string[] {
  const verdict = (owner: string): string =>
    certain
      ? `${owner} has certainly stopped, unless its task ignores the lock's signal.`
      : `It is not certain that ${owner} has stopped. If its process is still working, stop it.`;
  return ended.map(({ owner }) => printable(`Released "${key}". ${verdict(owner)}`));
}

export function planForScript(holders: readonly ShownHolder[], grace: number): string {
  const notice = `The holder is notified at its next renewal. ${timeToStop(grace)}`;
  const maxExpiresInMs = Math.max(...holders.map(({ expiresIn = 0 }) => expiresIn));
  if (maxExpiresInMs <= grace || !Number.isFinite(maxExpiresInMs)) return notice;
  const safe = maxExpiresInMs <= maxAdvisedGraceMs ? `: --grace ${Math.ceil(maxExpiresInMs / 1_000)}s is safe` : "";
  return [
    `${notice} Its next renewal may come later than that${safe}.`,
    ...(holders.every(({ finished }) => finished) ? [planForPerson(holders, grace)] : []),
    "If the holder's process is dead, --grace 0 frees the lock immediately.",
  ].join("\n");
}

export function outcomeForScript(key: string, { ended, certain }: ForceReleaseResult): readonly string[] {
  const how = (owner: string): string =>
    certain
      ? `the hold of ${owner} has ended: its holder was notified, or its lease expired`
      : `the hold of ${owner} has ended without confirmation from its holder, which may still be running`;
  return ended.map(({ owner }) => printable(`${key}  ${how(owner)}`));
}
