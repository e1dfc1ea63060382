import type { HolderStatus, LockStatus } from "@dlock/core";
import { printable } from "@dlock/core/adapter";
import { formatDuration } from "./duration.js";

/** `finished` is set if the holder is a job whose task has ended. Its absence proves nothing. */
export type ShownHolder = HolderStatus & { readonly finished?: true };
export type ShownStatus = Omit<LockStatus, "holders"> & { readonly holders: readonly ShownHolder[] };

/** Formats one line per holder and waiter. Every line starts with the key, so that `grep` can filter by key. */
export function statusLines({ key, keyIsCut, holders, waiters }: ShownStatus): readonly string[] {
  const parts = [
    ...holders.map(holderText),
    ...waiters.map(({ owner, mode }) => `awaited by ${owner}${mode === "shared" ? "  shared" : ""}`),
  ];
  return (parts.length === 0 ? ["free"] : parts).map((part) => printable(`${key}${keyIsCut ? " (cut)" : ""}  ${part}`));
}

export function holderText({ owner, mode, fencingToken, since, expiresIn, finished }: ShownHolder): string {
  const parts = [`held by ${owner}`, `token ${fencingToken}`];
  if (mode === "shared") parts.push("shared");
  if (since !== undefined) parts.push(`for ${formatDuration(Date.now() - since)}`);
  if (expiresIn === Number.POSITIVE_INFINITY) parts.push("never expires");
  else if (expiresIn !== undefined) parts.push(`expires in ${formatDuration(expiresIn)}`);
  if (finished) parts.push("finished");
  return parts.join("  ");
}
