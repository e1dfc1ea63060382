// Makes Bluebird the global Promise, loads the built packages, runs one scenario and prints its outcome.
import Bluebird from "bluebird";

globalThis.Promise = Bluebird;
const { createLocks } = await import("@dlock/core");
const [scenario, url] = process.argv.slice(2);

const scenarios = {
  async transaction(locks) {
    const [{ lockedTransaction }, { default: knex }] = [await import("@dlock/sql"), await import("knex")];
    return lockedTransaction(locks, knex({ client: "pg", connection: url }), "seats", async (trx) => {
      await trx.raw("CREATE TEMPORARY TABLE seats (seat int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
      await trx.raw("INSERT INTO seats VALUES (7), (7)");
      return "committed";
    });
  },
  async permits(locks) {
    const { withPermits } = await import("@dlock/core/recipes");
    const result = await withPermits(locks, "gpu", { permits: 2, limit: 3, waitTimeout: 0 }, () => "ran");
    return `${result}, and left ${(await locks.inspect("gpu")).holders.length} holders`;
  },
  async quorum() {
    const [{ quorum }, { memoryProvider }] = [
      await import("@dlock/core/combinators"),
      await import("@dlock/core/memory"),
    ];
    const fail = async () => {
      throw new Error("the member is down");
    };
    const members = [memoryProvider(), ...[1, 2].map(() => ({ ...memoryProvider(), revoke: fail, evict: fail }))];
    const locks = await createLocks(quorum(members));
    await locks.acquire("key");
    return locks.forceRelease("key", { any: true });
  },
  lock: (locks) => locks.withLock("key", () => "held"),
};

try {
  console.log(await scenarios[scenario](await createLocks(url)));
} catch (error) {
  console.log(`rejected: ${error.message}`);
}
process.exit(0);
