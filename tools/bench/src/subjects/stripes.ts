import type { OpenLocker, Release } from "./locker.js";
import type { Subject } from "./subject.js";

/** Returns a subject that takes any free stripe of a resource. */
export const stripes = (count: number): Subject => ({
  name: `${count} ${count === 1 ? "stripe" : "stripes"}`,
  kind: "dlock",
  load: () => loadStriped(count),
});

async function loadStriped(count: number): Promise<OpenLocker> {
  // Import lazily, or the `first-lock` workload of other subjects would find dlock already loaded.
  const [{ createLocks }, { striped }] = await Promise.all([import("@dlock/core"), import("@dlock/core/recipes")]);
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
