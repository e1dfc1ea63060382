import { type Require, requireFrom } from "./require-from.js";

/** The places in which one adapter looks for its drivers. */
export class DriverModules {
  /** The drivers that an entry point imports by itself, so that a bundler puts them into the bundle; by the name of their package. */
  readonly included: Map<string, unknown> = new Map();
  /** Files of the application. A driver is its dependency, and a strict package layout does not show that to the adapter. */
  readonly #files = ["package.json", process.argv[1] ?? ""];

  /** Looks for drivers from this file too, before all others. `file`: a path, or a `file:` URL. */
  lookFrom(file: string): void {
    this.#files.unshift(file);
  }

  /** Returns `require` for each file from which drivers are looked up. */
  requires(): readonly Require[] {
    return this.#files.flatMap((file) => {
      try {
        return [requireFrom(file)];
      } catch {
        // The working directory may be gone; in a bundle, a file may have no name.
        return [];
      }
    });
  }

  /** Yields each of these packages that is installed, from place to place, with the `require` that loads it. */
  *installed<Name extends string>(names: readonly Name[]): Generator<readonly [Name, Require], undefined> {
    for (const require of this.requires()) {
      for (const name of names) {
        try {
          require.resolve(name);
        } catch {
          continue;
        }
        yield [name, require];
      }
    }
  }
}
