/** Loaded on first use, because `node:crypto` takes as long to load as all of core. */
let randomId: (() => string) | undefined;

/** Returns a unique, unguessable id for a claim. */
export function newClaimId(): string {
  randomId ??= process.getBuiltinModule("node:crypto").randomUUID;
  return randomId();
}
