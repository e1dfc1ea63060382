import type { LockMode } from "@dlock/core";
import type { ClaimRequest } from "@dlock/core/adapter";
import type { Layout } from "../../client/keys/layout.js";
import type { LockKeys } from "../../client/keys/lock-keys.js";

/** A claim as one layout knows it. */
export interface Standing {
  readonly layout: Layout;
  readonly keys: LockKeys;
  readonly claimName: string;
}

/** Returns a new name for one process. Behind the mark of a layout, it starts every claim name of the process, and is the name of its channel. */
export function newProcessName(): string {
  return crypto.randomUUID().replaceAll("-", "");
}

/** Names that are made at once: random bits cost more than the rest of a claim where they are fetched one by one. */
const stock = 256;

const bits = new Uint32Array(2 * stock);
let used = bits.length;

/** Returns 64 random bits, as 13 digits in base 36. */
function randomName(): string {
  if (used === bits.length) {
    crypto.getRandomValues(bits);
    used = 0;
  }
  const [high = 0, low = 0] = [bits[used++], bits[used++]];
  // 33 bits fit in seven digits, and 31 in six.
  const first = (2 * high + (low & 1)).toString(36).padStart(7, "0");
  return first + (low >>> 1).toString(36).padStart(6, "0");
}

/** The label of the claim before: nearly always the next one has the same. */
let latest = { owner: "", label: "" };

function encoded(owner: string): string {
  return encodeURIComponent(Buffer.from(owner).toString()).replaceAll("~", "%7E");
}

/**
 * Returns a new name for a claim: `process:claim:label`, see LAYOUT.md. The mark of a layout comes before it. Nobody can guess it. The label is
 * encoded: blanks, colons, bars and tildes have a meaning elsewhere.
 */
export function newClaimName(
  process: string,
  { owner, mode, limit }: Pick<ClaimRequest, "owner" | "mode" | "limit">,
): string {
  if (owner !== latest.owner) latest = { owner, label: encoded(owner) };
  const kind = mode === "shared" ? "s." : limit > 1 ? `p${limit}.` : "";
  return `${process}:${kind}${randomName()}:${latest.label}`;
}

/** Returns how the name of a ticket starts. The ticket's id stands where the name of a claim has its process. */
export function ticketPrefix(ticketId: string): string {
  return `${ticketId}:ticket:`;
}

/** Returns the name under which a ticket holds a lock, without the layout mark. Older releases read it as a claim. */
export function ticketName(ticketId: string, owner: string): string {
  return ticketPrefix(ticketId) + encoded(owner);
}

/** Returns the mark of the layout in which a claim stands. */
export function markOf(claimName: string): string {
  return claimName.slice(0, claimName.indexOf(".") + 1);
}

/** Returns the label, as people wrote it, in the name of a claim, also as it stands in the queue. */
export function labelOf(claimName: string): string {
  const [, , label = ""] = claimName.replace(/~$/, "").split(":");
  try {
    return decodeURIComponent(label);
  } catch {
    return label;
  }
}

/** Returns the mode that a claim asked for, by its name, also as it stands in the queue. */
export function modeOf(claimName: string): LockMode {
  return /^[^:]+:s\./.test(claimName) ? "shared" : "exclusive";
}
