import type { Emitter } from "../api/emitter.js";
import { callInfo, type LockRequest } from "../api/lock-request.js";
import { BackgroundReleases } from "../claims/background-releases.js";
import { type LocalGrant, LocalHandoff } from "../claims/local-handoff.js";
import { TrackedClaim } from "../claims/tracked-claim.js";
import { newClaimId } from "../contract/claim-id.js";
import { notLeased } from "../contract/claim-request.js";
import { isLease } from "../contract/claim.js";
import type { LockProvider } from "../contract/provider.js";
import { TransientMap } from "../collections/transient-map.js";
import { LockConfigError, LockTimeoutError } from "../errors/errors.js";
import { LatencyEstimate } from "../time/latency-estimate.js";
import { FirstAnswer } from "./first-answer.js";
import type { HoldContext } from "./hold-context.js";
import { Hold } from "./hold.js";
import { LockHandle } from "./lock-handle.js";
import { addHoldsOfProcess } from "./process-holds.js";
import type { Successor } from "./successor.js";
import { resumingClaim } from "./ticket-transfer.js";

/**
 * Turns claims to one provider into holds, and knows all holds that live. Everything that waits gets its claims and its
 * locks here.
 */
export class HoldRegistry implements HoldContext {
  readonly provider: LockProvider;
  readonly emitter: Emitter;
  readonly releases: BackgroundReleases = new BackgroundReleases();
  /** How soon the provider answers, learned from all claims. */
  readonly latency: LatencyEstimate = new LatencyEstimate();
  readonly firstAnswer: FirstAnswer;
  readonly #holds = new TransientMap<string, Set<Hold>>();
  readonly #successors = new TransientMap<string, Successor>();

  constructor(provider: LockProvider, emitter: Emitter) {
    this.provider = provider;
    this.emitter = emitter;
    this.firstAnswer = new FirstAnswer(emitter, this.latency);
    addHoldsOfProcess(this);
  }

  /** Makes a new claim, which has no effect yet. Throws the error of the provider for a request that it cannot serve. */
  open(request: LockRequest, { join }: { readonly join: boolean }): TrackedClaim {
    const { key, owner, ttl, mode, limit, alive, localHandoffs } = request;
    const claim = this.provider.claim({ key, id: newClaimId(), owner, ttl, mode, limit, join });
    // A claim that was only made has had no effect.
    if (alive !== undefined && !isLease(claim)) throw notLeased(this.provider.guarantees, key);
    if (localHandoffs > 0 && claim.raise === undefined) {
      const accepted = "none: this backend cannot reserve fencing tokens";
      throw new LockConfigError("handoff", { local: localHandoffs }, accepted, key);
    }
    const { ticketId } = request;
    return new TrackedClaim(
      ticketId === undefined ? claim : resumingClaim(claim, request, ticketId),
      request,
      this.latency,
    );
  }

  /** Reports an attempt that failed and will be made again. */
  reportFailure(request: LockRequest, error: unknown): void {
    this.firstAnswer.failed(error);
    this.emitter.emit("backendFailed", { ...callInfo(request), error });
  }

  /** Turns a grant into a hold, and returns the first handle of it. */
  grant(request: LockRequest, claim: TrackedClaim, grant: LocalGrant): LockHandle {
    const { key, localHandoffs } = request;
    if (localHandoffs > 0 && grant.handoff === undefined) {
      grant = { ...grant, handoff: new LocalHandoff(claim.claim, request, grant.token, localHandoffs) };
    }
    const hold = new Hold(this, request, claim, grant);
    const ofKey = this.#holds.get(key) ?? new Set();
    this.#holds.set(key, ofKey.add(hold));
    hold.onEnd(() => ofKey.delete(hold) && ofKey.size === 0 && this.#holds.delete(key));
    return new LockHandle(hold);
  }

  /** A claim begins to wait. It can get the lock from a hold, which asks for the fencing tokens of those that may follow it. */
  addSuccessor({ key, localHandoffs }: LockRequest, successor: Successor): void {
    this.#successors.set(key, successor);
    if (localHandoffs > 0) for (const hold of this.of(key)) hold.handoff?.reserve();
  }

  /** A claim does not wait any more. */
  removeSuccessor(key: string, tracked: TrackedClaim): void {
    if (this.#successors.get(key)?.tracked === tracked) this.#successors.delete(key);
  }

  successorOf(key: string): Successor | undefined {
    return this.#successors.get(key);
  }

  /** True if a hold of the key lives. */
  has(key: string): boolean {
    return this.#holds.get(key) !== undefined;
  }

  /** Returns the holds of a key that live. */
  of(key: string): readonly Hold[] {
    return [...(this.#holds.get(key) ?? [])];
  }

  /** Returns all holds that live. */
  all(): readonly Hold[] {
    return this.#holds.entries().flatMap(([, ofKey]) => [...ofKey]);
  }

  /** Makes the error of a wait that ended. Names the holder that the backend told, else one in this process. */
  notFree({ key, waitTimeout }: LockRequest, holder?: string): LockTimeoutError {
    const [here] = this.#holds.get(key) ?? [];
    return new LockTimeoutError(key, waitTimeout, undefined, holder ?? here?.owner);
  }
}
