import type { OpenLocker, Release } from "./locker.js";
import type { Subject } from "./subject.js";

/** Returns a subject that takes any free stripe of a resource. */
export const stripes = (count: number): Subject => ({
  name: `${count} stripes`,
  kind: "dlock",
  load: (core) => loadStriped(count, core),
});

async function loadStriped(count: number, core?: string): Promise<OpenLocker> {
  // Import lazily, or the `first-lock` workload of other subjects would find dlock already loaded.
  const recipes = core === undefined ? "@dlock/core/recipes" : new URL("recipes.js", core).href;
  const { createLocks } = (await import(core ?? "@dlock/core")) as typeof import("@dlock/core");
  const { striped } = (await import(recipes)) as typeof import("@dlock/core/recipes");
  return async (url) => {
    const locks = await createLocks(url);
    return {
      acquire: (key) =>
        new Promise<Release>((resolve, reject) => {
          const section = () =>
            new Promise<void>((leave) => {
              resolve(async () => {
                leave();
                await left;
              });
            });
          const left = striped(locks, key, count).withAnyStripe(section);
          left.catch(reject);
        }),
      close: () => locks.close(),
      maxHolders: count,
    };
  };
}
