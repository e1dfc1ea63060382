import assert from "node:assert/strict";
import type { LockStatus } from "@dlock/core";
import type { Law } from "../../context/law.js";

/** Characters with a meaning in the patterns of some stores. */
const special = ["?", "[a]", "%", "_", "\\", "/", "é 🔑", "*"];

/** Laws about the list of all locks. */
export const listing: readonly Law[] = [
  {
    id: "input/list",
    title:
      "list finds each lock that is held, as inspect shows it, and a star in a pattern is the only special character",
    offer: "list",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const own = context.key();
      const list = async (pattern: string) => {
        const found: LockStatus[] = [];
        for await (const status of there.provider.list?.(pattern) ?? []) found.push(status);
        return found.toSorted((one, other) => (one.key < other.key ? -1 : 1));
      };
      assert.deepEqual(await list(`${own}*`), []);
      const keys = [...special.map((text) => own + text), `${own}ab`, `${own}a-b`].toSorted();
      const claims = keys.map((key) => context.claim(here, { key, owner: "the holder" }));
      for (const claim of claims) await context.acquireWithin(claim);
      const found = await list(`${own}*`);
      assert.deepEqual(named(found), keys);
      // Each member of a quorum notes the beginning by its own clock, and two calls may be answered by different members.
      const times = {
        expiresIn: undefined,
        ...(context.harness.guarantees.exclusion === "quorum" && { since: undefined }),
      };
      for (const [index, status] of found.entries()) {
        const shown = await there.provider.inspect?.(keys[index] ?? "");
        assert.deepEqual(without(times, status), shown && without(times, shown));
      }
      for (const text of special.filter((one) => one !== "*")) {
        assert.deepEqual(named(await list(own + text)), [own + text]);
      }
      assert.deepEqual(named(await list(`${own}a*b`)), [`${own}a-b`, `${own}ab`]);
      await Promise.all(claims.map((claim) => claim.release()));
      assert.deepEqual(await list(`${own}*`), []);
    },
  },
];

const named = (found: readonly LockStatus[]): readonly string[] => found.map(({ key }) => key);

const without = (times: object, { holders, ...status }: LockStatus): object => ({
  ...status,
  holders: holders.map((holder) => ({ ...holder, ...times })),
});
