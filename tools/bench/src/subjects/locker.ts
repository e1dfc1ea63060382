/** Gives the lock back. Resolves when the server has answered. */
export type Release = () => unknown;

/** One client of a subject, with the connections that this subject opens by default. */
export interface Locker {
  /** Waits for the lock. `shared`: beside other readers. */
  acquire(key: string, shared?: boolean): Promise<Release>;
  close(): Promise<unknown>;
}

/** Opens one more client of the server at `url`. */
export type OpenLocker = (url: string) => Locker | Promise<Locker>;

/** The error of a bare subject that found the lock taken: it cannot wait. */
export const takenError = (key: string): Error => new Error(`${key} is taken, and this subject does not wait`);
