/**
 * Called once when the node changes or the session reconnects or ends. The caller must then read the node again. Must
 * not throw.
 */
export type Watch = () => void;

/** The watches of a session, by path. The server sends one event per path, however many watches were set on it. */
export class Watches {
  readonly #byPath = new Map<string, Set<Watch>>();

  add(path: string, watch: Watch): void {
    this.#byPath.getOrInsert(path, new Set()).add(watch);
  }

  remove(watch: Watch): void {
    for (const [path, watches] of this.#byPath) {
      if (watches.delete(watch) && watches.size === 0) this.#byPath.delete(path);
    }
  }

  fire(path: string): void {
    const watches = this.#byPath.get(path);
    this.#byPath.delete(path);
    for (const watch of watches ?? []) watch();
  }

  fireAll(): void {
    const paths = Array.from(this.#byPath.keys());
    for (const path of paths) this.fire(path);
  }
}
