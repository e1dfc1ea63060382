import type { Emitter } from "../api/emitter.js";
import { callInfo, type LockRequest } from "../api/lock-request.js";
import { BackgroundReleases } from "../claims/background-releases.js";
import { type LocalGrant, LocalHandoff } from "../claims/local-handoff.js";
import { TrackedClaim } from "../claims/tracked-claim.js";
import { newClaimId } from "../contract/claim-id.js";
import { leaseRequiredError } from "../contract/claim-request.js";
import { isLease } from "../contract/claim.js";
import type { LockProvider } from "../contract/provider.js";
import { TransientMap } from "../collections/transient-map.js";
import { LockConfigError, LockTimeoutError } from "../errors/errors.js";
import { LatencyEstimate } from "../time/latency-estimate.js";
import { NoReplyWarning } from "./first-answer.js";
import type { HoldContext } from "./hold-context.js";
import { Hold } from "./hold.js";
import { LockHandle } from "./lock-handle.js";
import { addHoldsOfProcess } from "./process-holds.js";
import type { Successor } from "./successor.js";

/** Opens claims on one provider, turns their grants into holds, and tracks the active holds. */
export class HoldRegistry implements HoldContext {
  readonly provider: LockProvider;
  readonly emitter: Emitter;
  readonly releases: BackgroundReleases = new BackgroundReleases();
  /** The provider's latency, measured across all claims. */
  readonly latency: LatencyEstimate = new LatencyEstimate();
  readonly noReplyWarning: NoReplyWarning;
  readonly #holds = new TransientMap<string, Set<Hold>>();
  readonly #successors = new TransientMap<string, Successor>();

  constructor(provider: LockProvider, emitter: Emitter) {
    this.provider = provider;
    this.emitter = emitter;
    this.noReplyWarning = new NoReplyWarning(emitter, this.latency);
    addHoldsOfProcess(this);
  }

  /**
   * Creates a claim without sending a request. Throws `LockConfigError` if the provider does not support the options.
   */
  open(request: LockRequest, { join }: { readonly join: boolean }): TrackedClaim {
    const { key, owner, ttl, mode, limit, alive, localHandoffs } = request;
    const claim = this.provider.claim({ key, id: newClaimId(), owner, ttl, mode, limit, join });
    // The claim has not sent anything yet, so it needs no release if a check below throws.
    if (alive !== undefined && !isLease(claim)) throw leaseRequiredError(this.provider.guarantees, key);
    if (localHandoffs > 0 && claim.raise === undefined) {
      const accepted = "none: this backend cannot reserve fencing tokens";
      const message = `Cannot use handoff for "${key}": this backend cannot reserve fencing tokens. Remove the handoff option.`;
      throw new LockConfigError("handoff", { local: localHandoffs }, accepted, key, undefined, message);
    }
    return new TrackedClaim(claim, request, this.latency);
  }

  /** Reports a failed attempt that will be retried. */
  reportFailure(request: LockRequest, error: unknown): void {
    this.noReplyWarning.recordFailure(error);
    this.emitter.emit("backendFailed", { ...callInfo(request), error });
  }

  /** Turns a grant into a hold, and returns its first handle. */
  grant(request: LockRequest, claim: TrackedClaim, grant: LocalGrant): LockHandle {
    const { key, localHandoffs } = request;
    if (localHandoffs > 0 && grant.handoff === undefined) {
      grant = { ...grant, handoff: new LocalHandoff(claim.claim, request, grant.token, localHandoffs) };
    }
    const hold = new Hold(this, request, claim, grant);
    const keyHolds = this.#holds.get(key) ?? new Set();
    keyHolds.add(hold);
    this.#holds.set(key, keyHolds);
    hold.onEnd(() => {
      keyHolds.delete(hold);
      if (keyHolds.size === 0) this.#holds.delete(key);
    });
    return new LockHandle(hold);
  }

  /**
   * Registers a waiting claim that a holder can pass the lock to. With `handoff`, the holder now reserves the tokens
   * that it will hand off.
   */
  addSuccessor({ key, localHandoffs }: LockRequest, successor: Successor): void {
    this.#successors.set(key, successor);
    if (localHandoffs > 0) {
      for (const hold of this.of(key)) hold.handoff?.reserve();
    }
  }

  /** Unregisters a claim that has stopped waiting, unless another claim has replaced it. */
  removeSuccessor(key: string, tracked: TrackedClaim): void {
    if (this.#successors.get(key)?.tracked === tracked) this.#successors.delete(key);
  }

  successorOf(key: string): Successor | undefined {
    return this.#successors.get(key);
  }

  /** True if the key has an active hold. */
  has(key: string): boolean {
    return this.#holds.get(key) !== undefined;
  }

  /** Returns the active holds of a key. */
  of(key: string): readonly Hold[] {
    return [...(this.#holds.get(key) ?? [])];
  }

  /** Returns all active holds. */
  all(): readonly Hold[] {
    return this.#holds.entries().flatMap(([, keyHolds]) => [...keyHolds]);
  }

  /**
   * Creates the error for a wait that timed out. It names the holder that the backend reported, or else a holder in
   * this process.
   */
  timeoutError({ key, waitTimeout }: LockRequest, holder?: string): LockTimeoutError {
    const [localHold] = this.#holds.get(key) ?? [];
    return new LockTimeoutError(key, waitTimeout, undefined, holder ?? localHold?.owner);
  }
}
