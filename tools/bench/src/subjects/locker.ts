/** Releases the lock. Resolves when the server has replied. */
export type Release = () => unknown;

/** One client of a subject, with the connections that this subject opens by default. */
export interface Locker {
  /** Waits for the lock. With `shared`, it acquires a read lock. */
  acquire(key: string, shared?: boolean): Promise<Release>;
  /** Waits for the locks of all keys. Only the workloads with a `setSize` need it. */
  acquireAll?(keys: readonly string[]): Promise<Release>;
  close(): Promise<unknown>;
  /** How many callers may hold one key at the same time. The default is 1. */
  readonly maxHolders?: number;
}

/** Opens a new client for the server at `url`. */
export type OpenLocker = (url: string) => Locker | Promise<Locker>;

/** Creates the error for a subject that cannot wait and finds the lock taken. */
export const takenError = (key: string): Error => new Error(`${key} is taken, and this subject does not wait`);
