import type { Locks as CoreLocks } from "@dlock/core";

/**
 * The `Locks` interface of `@dlock/core` as a class, so that Nest can inject it:
 * `constructor(private readonly locks: Locks)`.
 */
// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- the class is only a token, and has no instance
export abstract class Locks {}
// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- see above
export interface Locks extends CoreLocks {}
