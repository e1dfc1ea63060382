import type { Guarantees } from "@dlock/core";
import type { Harness, Offer } from "../harness/harness.js";
import type { LawContext } from "./law-context.js";

/** A property of the harness that not every backend can provide. */
type HarnessFeature =
  | "openLinked"
  | "server.restart"
  | "server.failover"
  | "server.pause"
  | "spawn"
  | "residue"
  | "queued"
  | "aliases"
  | "quorum";

/** A sentence that is true for every provider, and a way to check it. */
export interface Law {
  /** Stable id. */
  readonly id: string;
  /** The law as a sentence. */
  readonly title: string;
  readonly needs?: readonly HarnessFeature[] | undefined;
  /** The optional method that the law is about. The law is skipped where it is missing. */
  readonly offer?: Offer | undefined;
  /** True if a hold must end by itself. A lease just expires; a session ends only if its link to the server can be disturbed. */
  readonly needsExpiry?: boolean | undefined;
  /** Returns the guarantee that frees a provider from this law, or undefined. */
  readonly exempt?: ((guarantees: Guarantees) => string | undefined) | undefined;
  /** True if the law disturbs others, or measures something that others disturb. */
  readonly runsAlone?: boolean | undefined;
  readonly run: (context: LawContext) => Promise<void>;
}

/** Returns why the law does not apply to the backend, or undefined if it applies. */
export function skipReason(law: Law, harness: Harness): string | undefined {
  const exemption = law.exempt?.(harness.guarantees);
  if (exemption !== undefined) return `guarantees ${exemption}`;
  if (law.offer !== undefined && !offers(harness, law.offer)) return `provider offers no ${law.offer}`;
  const parting: readonly HarnessFeature[] =
    law.needsExpiry && harness.guarantees.alive !== "lease" ? ["openLinked"] : [];
  const missing = [...(law.needs ?? []), ...parting].find((ability) => !hasFeature(harness, ability));
  return missing === undefined ? undefined : `harness lends no ${missing}`;
}

/** Returns true if the backend has an optional method. */
export function offers(harness: Harness, offer: Offer): boolean {
  return (offer === "waitTurn" && harness.guarantees.waiting === "push") || (harness.offers ?? []).includes(offer);
}

function hasFeature(harness: Harness, ability: HarnessFeature): boolean {
  switch (ability) {
    case "server.restart":
      return harness.server?.restart !== undefined;
    case "server.failover":
      return harness.server?.failover !== undefined;
    case "server.pause":
      return harness.server?.pause !== undefined;
    case "openLinked":
    case "spawn":
    case "residue":
    case "queued":
    case "aliases":
    case "quorum":
      return harness[ability] !== undefined;
  }
}
