import type { FencingToken } from "@dlock/core";
import { ModelStore } from "../../model/model-store.js";

/** A store that can evict correctly. */
export class EvictingStore extends ModelStore {
  evict(key: string, token: FencingToken): void {
    const hold = this.held(key).find((candidate) => candidate.token === token);
    if (hold !== undefined) this.remove(key, hold.id);
  }

  protected remove(key: string, id: string): void {
    this.end(key, id);
    this.changed(key);
  }
}

export class SkipsWakeUpOnEviction extends EvictingStore {
  protected override remove(key: string, id: string): void {
    this.end(key, id);
  }
}

export class EvictsAllHolders extends EvictingStore {
  protected override remove(key: string): void {
    for (const { id } of this.held(key)) super.remove(key, id);
  }
}

export class EvictsWaiters extends EvictingStore {
  protected override remove(key: string, id: string): void {
    this.lines.delete(key);
    super.remove(key, id);
  }
}
