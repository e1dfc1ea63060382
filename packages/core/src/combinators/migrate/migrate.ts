import { checkRequest } from "../../contract/claim-request.js";
import type { Guarantees } from "../../contract/guarantees.js";
import type { HolderStatus, LockStatus } from "../../contract/lock-status.js";
import type { LockProvider } from "../../contract/provider.js";
import { checkText } from "../../contract/text.js";
import { LockConfigError } from "../../errors/errors.js";
import { canRaise, checkProvider, combinedGuarantees, smallestCapacity } from "../combined-guarantees.js";
import { endingMethods } from "../end-parts.js";
import { listMembers } from "../list-members.js";
import { LeaseMigrationClaim } from "./lease-migration-claim.js";
import { SessionMigrationClaim } from "./session-migration-claim.js";

/** The two backends of a migration. */
export interface Migration {
  readonly from: LockProvider;
  readonly to: LockProvider;
  /**
   * A name for each backend. It has to be the same in every process, and in both directions of a migration: locks are
   * taken in the order of the names, so that processes that move on and processes that move back never wait for each
   * other.
   */
  readonly names: { readonly from: string; readonly to: string };
}

/**
 * Returns a provider that holds every lock on both backends, so that a fleet can move from one to the other while it
 * runs: first all processes change from `from` to this provider, then from this provider to `to`. Closing it closes
 * neither backend. Throws `LockConfigError`.
 */
export function migrate({ from, to, names }: Migration): LockProvider {
  const source = { name: checkText("names.from", names?.from), provider: checkProvider("from", from) };
  const target = { name: checkText("names.to", names?.to), provider: checkProvider("to", to) };
  if (source.name === target.name || from === to) {
    throw new LockConfigError("names", source.name, "two different backends, each by its own name");
  }
  // Not in the order of their URLs: processes reach the same backend by other hosts, by a proxy, or with a client of their own.
  const sides = (source.name < target.name ? [from, to] : [to, from]) as [LockProvider, LockProvider];
  const guarantees: Guarantees = {
    ...combinedGuarantees(sides.map((side) => side.guarantees)),
    // During a migration, processes that use one backend only wait in another queue than those that use both.
    order: "none",
  };
  const raisesTokens = sides.every(canRaise);
  const promised: Guarantees = raisesTokens ? guarantees : { ...guarantees, fencing: "best-effort" };
  const terms = { sides, secondFailed: false, raisesTokens };
  const inspect: LockProvider["inspect"] = async (key, options) =>
    merge(key, await Promise.all(sides.map(async (side) => side.inspect?.(key, options))));
  const forceRelease = async (key: string) =>
    (await Promise.all(sides.map(async (side) => side.forceRelease?.(key)))).includes(true);
  return {
    guarantees: promised,
    capacityFor: (key) => smallestCapacity(sides, key),
    claim(request) {
      checkRequest(promised, request);
      const Claim = promised.alive === "lease" ? LeaseMigrationClaim : SessionMigrationClaim;
      return new Claim(terms, request);
    },
    ...(sides.every((side) => side.inspect) && { inspect }),
    ...(sides.every((side) => side.inspect && side.list) && {
      list: (pattern) => listMembers(sides, pattern, inspect),
    }),
    ...(sides.every((side) => side.forceRelease) && { forceRelease }),
    ...endingMethods(sides, (key) =>
      Promise.all(sides.map(async (provider) => ({ provider, status: await provider.inspect?.(key) }))),
    ),
    async connect() {
      await Promise.all(sides.map(async (side) => side.connect?.()));
    },
  };
}

/**
 * Shows a hold on both backends once, with the larger of its two tokens, which is the one that it was given. Who has only the first backend comes last: he
 * may still wait for the second.
 */
function merge(key: string, statuses: readonly (LockStatus | undefined)[]): LockStatus {
  // Several holds of one owner have the same order on both sides.
  const [first = [], second = []] = statuses.map((status) => status?.holders.toSorted(byToken));
  const others = [...first];
  const holders = second.map((holder) => {
    const place = others.findIndex(({ owner }) => owner === holder.owner);
    const [same = holder] = place < 0 ? [] : others.splice(place, 1);
    return same.fencingToken > holder.fencingToken ? same : holder;
  });
  return { key, holders: [...holders, ...others], waiters: statuses.flatMap((status) => status?.waiters ?? []) };
}

function byToken(one: HolderStatus, other: HolderStatus): number {
  return one.fencingToken < other.fencingToken ? -1 : 1;
}
