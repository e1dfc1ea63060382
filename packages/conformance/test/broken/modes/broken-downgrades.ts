import type { ClaimRequest } from "@dlock/core/adapter";
import { ModelStore } from "../../model/model-store.js";
import type { Party } from "../../model/model-store.js";

export class SkipsWakeUpOnDowngrade extends ModelStore {
  #quiet = false;

  override downgrade(request: ClaimRequest): boolean {
    this.#quiet = true;
    const done = super.downgrade(request);
    this.#quiet = false;
    return done;
  }

  override changed(key: string): void {
    if (!this.#quiet) super.changed(key);
  }
}

/** Releases the lock, then reacquires it as a reader in a second step. */
export class DowngradesInTwoSteps extends ModelStore {
  override downgrade(request: ClaimRequest): boolean {
    const { key, id } = request;
    const mine = this.mine(key, id);
    if (mine === undefined) return false;
    if (mine.mode === "shared") return true;
    this.end(key, id);
    this.changed(key);
    setTimeout(() => {
      this.holds.set(key, [...this.held(key), { ...mine, mode: "shared" }]);
      this.changed(key);
    }, 3);
    return true;
  }
}

/** Clears the writer flag but does not register the reader. */
export class ForgetsDowngraded extends ModelStore {
  readonly #downgraded = new Set<string>();

  override downgrade(request: ClaimRequest): boolean {
    this.#downgraded.add(request.id);
    return super.downgrade(request);
  }

  override fits(party: Party, others: readonly Party[]): boolean {
    return super.fits(
      party,
      others.filter(({ id }) => !this.#downgraded.has(id)),
    );
  }
}

export class DowngradesWithoutOwnerCheck extends ModelStore {
  override downgrade(request: ClaimRequest): boolean {
    const hold = this.hold(request.key);
    return super.downgrade({ ...request, id: hold?.id ?? request.id });
  }
}

/** Writes the reader's record without the label of the writer that it replaces. */
export class LosesOwnerOnDowngrade extends ModelStore {
  override downgrade(request: ClaimRequest): boolean {
    const { key, id } = request;
    this.holds.set(
      key,
      this.held(key).map((hold) => (hold.id === id ? { ...hold, owner: "" } : hold)),
    );
    return super.downgrade(request);
  }
}
