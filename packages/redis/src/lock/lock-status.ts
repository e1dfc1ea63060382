import type { HolderStatus, LockMode, LockStatus } from "@dlock/core";
import { tokenTime } from "@dlock/core/adapter";
import type { Layout } from "../client/keys/layout.js";
import { labelOf, modeOf } from "./names/claim-name.js";
import type { HoldName } from "./scripts/force-release.js";
import type { Inspection } from "./scripts/inspect.js";

/** Returns the holders and waiters that an inspection in this layout shows. */
export function lockStatusOf(
  key: string,
  { mark }: Layout,
  { value, pttl, queue, fences, ends }: Inspection,
): LockStatus {
  const waiters = queue.map((claim) => ({ owner: labelOf(claim), mode: modeOf(claim) }));
  const several = hasSeveral(value, mark) ? /^\|([sp])/.exec(value.slice(mark.length)) : null;
  if (several === null) return { key, holders: value === "" ? [] : [holderOf(value, pttl)], waiters };
  const mode = several[1] === "s" ? "shared" : "exclusive";
  return { key, holders: holdersOf(mode, fences, ends), waiters };
}

/** Returns the holds that can be ended by force, or `foreign` if the lock is not held in this layout. */
export function holdNamesOf({ mark }: Layout, { value, fences, ends }: Inspection): readonly HoldName[] | "foreign" {
  if (value === "") return [];
  if (!value.startsWith(mark)) return "foreign";
  // `""` where there is no number: the script ends such a hold too.
  const fenceIn = (text = "") => /^\d*/.exec(text)?.[0] ?? "";
  if (hasSeveral(value, mark)) {
    return [...ends.keys()].map((claimName) => ({ claimName, fence: fenceIn(fences.get(claimName)) }));
  }
  const [claimName = "", fence = ""] = value.split("|");
  return [{ claimName, fence: fenceIn(fence) }];
}

/** True if the lock string says that several may hold. */
function hasSeveral(value: string, mark: string): boolean {
  return value.startsWith(`${mark}|`);
}

function holdersOf(
  mode: LockMode,
  fences: ReadonlyMap<string, string>,
  ends: ReadonlyMap<string, string>,
): HolderStatus[] {
  return [...ends]
    .map(([claimName, left]) => ({
      owner: labelOf(claimName),
      mode,
      fencingToken: tokenIn(fences.get(claimName)),
      since: tokenTime(tokenIn(fences.get(claimName))),
      expiresIn: Number(left) / 1_000,
    }))
    .filter(({ expiresIn }) => expiresIn > 0);
}

/** Returns 0 if the text is no token. */
function tokenIn(fence = ""): bigint {
  return BigInt(/^\d+(?=\||$)/.exec(fence)?.[0] ?? 0);
}

function holderOf(value: string, pttl: number): HolderStatus {
  const [claimName = "", fence = ""] = value.split("|");
  const ours = claimName.startsWith("dlock") && /^\d+$/.test(fence);
  return {
    // The value of another library is the secret that proves its hold.
    owner: ours ? labelOf(claimName) : "(another library)",
    mode: "exclusive",
    fencingToken: ours ? BigInt(fence) : 0n,
    since: ours ? tokenTime(BigInt(fence)) : undefined,
    expiresIn: pttl >= 0 ? pttl : undefined,
  };
}
