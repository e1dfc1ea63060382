import { checkCount, checkDuration, checkFields } from "../../contract/check.js";
import { checkRequest, type ClaimRequest } from "../../contract/claim-request.js";
import type { Guarantees } from "../../contract/guarantees.js";
import type { HolderStatus, LockStatus } from "../../contract/lock-status.js";
import { markTag, queueTag } from "../../contract/mark-key.js";
import type { LockProvider } from "../../contract/provider.js";
import { checkKey, checkText } from "../../contract/text.js";
import { LockBackendError, LockConfigError } from "../../errors/errors.js";
import { monotonicNow } from "../../time/clock.js";
import { withDeadline } from "../../time/with-deadline.js";
import { canRaise, checkProvider, combinedGuarantees, smallestCapacity } from "../combined-guarantees.js";
import { forcedReleaseMethods } from "../forced-release.js";
import { listMembers } from "../list-members.js";
import { countVotes } from "./count-votes.js";
import { canHostQueues, QueueDirectory } from "./queue-directory.js";
import { noMajorityError, type QuorumMember, type QuorumMembers } from "./quorum-members.js";
import type { LeaseClaim, SessionClaim } from "../../contract/claim.js";
import { commonTtl } from "../member-claim.js";
import { QuorumClaim } from "./quorum-claim.js";
import type { Signal } from "../../contract/signal.js";

/** A quorum claim in which at least one member uses sessions. It renews the leases of the other members itself. */
class SessionQuorumClaim extends QuorumClaim implements SessionClaim {
  declare readonly lost: Signal;

  constructor(quorumMembers: QuorumMembers, queues: QueueDirectory | undefined, request: ClaimRequest) {
    super(quorumMembers, queues, request, true);
  }

  get ttl(): number {
    return Math.max(this.request.ttl, ...this.heldClaims.map(({ claim }) => claim.ttl ?? this.request.ttl));
  }

  certainUntil(): number {
    return this.checkMajorityDeadline();
  }
}

/** A quorum claim whose members all use leases. Core calls `renew`, which has to succeed on a majority. */
class LeaseQuorumClaim extends QuorumClaim implements LeaseClaim {
  constructor(quorumMembers: QuorumMembers, queues: QueueDirectory | undefined, request: ClaimRequest) {
    super(quorumMembers, queues, request, false);
  }

  get ttl(): number | undefined {
    return commonTtl(this.holding, this.request);
  }

  renew(ttl: number): Promise<boolean> {
    return this.renewMajority(ttl);
  }
}

/** The options of `quorum`. */
export interface QuorumOptions {
  /**
   * Names for the members in error messages, in the order of the providers. Do not include credentials.
   * Default: `member 1`, `member 2` and so on.
   */
  readonly names?: readonly string[] | undefined;
  /**
   * The timeout in milliseconds for one request to one member. Default: three quarters of the ttl, but at most 1,000.
   */
  readonly memberTimeout?: number | undefined;
}

/** Every lock sends a request to every member, so their number is limited. */
export const maxMembers = 100;
/** The timeout for the initial connection to one member, unless `memberTimeout` is longer. */
const connectTimeoutMs = 5_000;
const timeoutError = () => new LockBackendError("no answer", { retryable: true });
const fields = ["names", "memberTimeout"];

/**
 * Returns a provider that runs the Redlock algorithm over independent providers: a lock is held while a majority of
 * them holds it. Closing the returned provider closes none of the members. Throws `LockConfigError`.
 *
 * A member that loses its locks in a restart must stay down for the longest ttl in use. Otherwise two clients may hold
 * the same lock.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { quorum } from "@dlock/core/combinators";
 *
 * // a, b and c are providers for three independent servers.
 * const locks = await createLocks(quorum([a, b, c]));
 * ```
 */
export function quorum(providers: readonly LockProvider[], options: QuorumOptions = {}): LockProvider {
  const quorumMembers = quorumMembersOf(providers, options);
  const { members, needed } = quorumMembers;
  const guarantees = guaranteesOf(providers);
  const queueHosts = members.filter(canHostQueues);
  const queues = queueHosts.length > 0 ? new QueueDirectory(queueHosts) : undefined;
  /**
   * Sends a request to all members, and resolves with the responses that arrive in time. Rejects if they are not a
   * majority.
   */
  const sendToAll = async <Reply>(key: string, send: (provider: LockProvider) => Promise<Reply>) => {
    const replies: Reply[] = [];
    const votes = members.map(async ({ provider }) => {
      const deadline = monotonicNow() + quorumMembers.callTimeout(undefined);
      replies.push(await withDeadline(() => send(provider), deadline, timeoutError, { background: false }));
      return true;
    });
    const { yes, failed } = await countVotes(votes, members.length);
    if (yes < needed) throw noMajorityError(members, needed, failed, key);
    return replies;
  };
  const inspect: LockProvider["inspect"] = async (key, options) => {
    const statuses = await sendToAll(checkKey(key), async (provider) => provider.inspect?.(key, options));
    // A forced release passes both options. It must not overlook a hold whose majority includes a silent member.
    const silentCount = options?.holdersOnly && options.keepTokens ? members.length - statuses.length : 0;
    return mergeStatuses(key, needed - silentCount, statuses);
  };
  const supports = (method: "inspect" | "list" | "forceRelease"): boolean =>
    providers.every((provider) => provider[method] !== undefined);
  return {
    guarantees,
    ...(providers.some((provider) => provider.capacityFor) && {
      capacityFor: (key) => smallestCapacity(providers, key, needed),
    }),
    claim(request) {
      checkRequest(guarantees, request);
      // A job's finished mark lets a later tick evict the job's lease by its token. But members have their own tokens,
      // so `evict` matches their holds by owner, and could evict part of the same owner's next run by mistake.
      if (request.key.endsWith(markTag) && request.owner.startsWith(markTag)) {
        throw new LockConfigError(
          "key",
          request.key,
          "a lock of the application: a quorum keeps no marks of finished jobs",
        );
      }
      const Claim = guarantees.alive === "lease" ? LeaseQuorumClaim : SessionQuorumClaim;
      return new Claim(quorumMembers, queues, request);
    },
    ...(supports("inspect") && {
      // Waits for all members: the hold's token is the largest that any member issued, and that member may be the
      // slowest.
      inspect,
    }),
    ...(supports("list") &&
      supports("inspect") && {
        // Any two majorities overlap, so listing a majority of the members finds every held lock.
        list: (pattern: string) => listMembers(providers, pattern, inspect, members.length - needed),
      }),
    ...(supports("forceRelease") && {
      // Waits for all members: a request that arrived after this call resolved could end the next holder's hold.
      forceRelease: async (key: string) =>
        (await sendToAll(checkKey(key), async (provider) => provider.forceRelease?.(key))).includes(true),
    }),
    ...forcedReleaseMethods(
      providers,
      (key) => sendToAll(checkKey(key), async (provider) => ({ provider, status: await provider.inspect?.(key) })),
      members.length - needed,
    ),
    async connect() {
      const { yes, failed } = await countVotes(
        members.map(async ({ provider }) => {
          // Without a timeout, an unresponsive member would keep the other members' errors from being reported.
          const deadline = monotonicNow() + Math.max(connectTimeoutMs, quorumMembers.callTimeout(undefined));
          await withDeadline(async () => provider.connect?.(), deadline, timeoutError, { background: false });
          return true;
        }),
        needed,
      );
      if (yes < needed) throw noMajorityError(members, needed, failed);
    },
  };
}

function quorumMembersOf(providers: readonly LockProvider[], options: QuorumOptions): QuorumMembers {
  checkFields("quorum", options, fields);
  if (!Array.isArray(providers) || providers.length < 3 || new Set(providers).size < providers.length) {
    throw new LockConfigError("quorum", providers, "three or more different providers, preferably an odd number");
  }
  const { names, memberTimeout } = options;
  if (names !== undefined && names.length !== providers.length) {
    throw new LockConfigError("names", names, "as many names as there are members");
  }
  checkCount("quorum", providers.length, maxMembers);
  if (memberTimeout !== undefined) checkDuration("memberTimeout", memberTimeout, 1);
  const members: readonly QuorumMember[] = providers.map((provider, index) => ({
    name: checkText("names", names?.[index] ?? `member ${index + 1}`),
    provider: checkProvider("quorum", provider),
  }));
  return {
    members,
    needed: Math.floor(members.length / 2) + 1,
    callTimeout: (ttl = 30_000) => memberTimeout ?? Math.min(1_000, ttl * 0.75),
    raisesTokens: providers.every(canRaise),
  };
}

function guaranteesOf(providers: readonly LockProvider[]): Guarantees {
  const weakest = combinedGuarantees(providers.map((provider) => provider.guarantees));
  return {
    ...weakest,
    exclusion: "quorum",
    failover: weakest.failover === "keeps" ? "keeps" : "may-forget",
    fencing: providers.every(canRaise) ? weakest.fencing : "best-effort",
    order: "none",
    waiting: "poll",
    // If each member admitted k holders, more than k clients could each win a majority.
    modes: weakest.modes.filter((mode) => mode !== "semaphore"),
  };
}

/**
 * Reports only the holders that a majority knows. A claim on a minority of the members is still being acquired or
 * released.
 */
function mergeStatuses(key: string, needed: number, statuses: readonly (LockStatus | undefined)[]): LockStatus {
  // Members do not report claim ids, so the holds of one owner are matched by the order of their tokens.
  const byOwnerAndRank = new Map<string, HolderStatus[]>();
  for (const status of statuses) {
    const counts = new Map<string, number>();
    const newestFirst = status?.holders.toSorted((a, b) => Number(b.fencingToken - a.fencingToken)) ?? [];
    for (const holder of newestFirst) {
      if (holder.owner === queueTag) continue;
      const rank = counts.get(holder.owner) ?? 0;
      counts.set(holder.owner, rank + 1);
      const id = `${rank} ${holder.owner}`;
      byOwnerAndRank.set(id, [...(byOwnerAndRank.get(id) ?? []), holder]);
    }
  }
  const holders = [...byOwnerAndRank.values()]
    .toReversed()
    .filter((reports) => reports.length >= needed)
    .map((reports) => mergeHolder(reports, needed));
  return { key, holders, waiters: [] };
}

function mergeHolder(reports: readonly HolderStatus[], needed: number): HolderStatus {
  const [first] = reports as [HolderStatus];
  // This is either the holder's token or the token of a member that joined the hold later. The two cannot be
  // distinguished.
  const fencingToken = reports.reduce((max, holder) => (holder.fencingToken > max ? holder.fencingToken : max), 0n);
  const ends = reports.map(({ expiresIn }) => expiresIn ?? Number.POSITIVE_INFINITY).sort((a, b) => b - a);
  const expiresIn = ends[needed - 1] ?? Number.POSITIVE_INFINITY;
  const { owner, mode, since } = first;
  return {
    owner,
    mode,
    fencingToken,
    ...(reports.some((holder) => holder.tokenMayDiffer || holder.fencingToken < fencingToken) && {
      tokenMayDiffer: true,
    }),
    ...(since !== undefined && { since }),
    ...(Number.isFinite(expiresIn) && { expiresIn }),
  };
}
