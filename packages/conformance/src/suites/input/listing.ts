import assert from "node:assert/strict";
import type { LockStatus } from "@dlock/core";
import type { ConformanceTest } from "../../context/conformance-test.js";

/** Characters that have a special meaning in some stores' patterns. */
const special = ["?", "[a]", "%", "_", "\\", "/", "é 🔑", "*"];

/** Tests of `list`. */
export const listing: readonly ConformanceTest[] = [
  {
    id: "input/list",
    title: "list returns each held lock as inspect shows it, and * is the only special character in a pattern",
    offer: "list",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const own = context.key();
      const list = async (pattern: string) => {
        const found: LockStatus[] = [];
        for await (const status of remote.provider.list?.(pattern) ?? []) found.push(status);
        return found.toSorted((a, b) => (a.key < b.key ? -1 : 1));
      };
      assert.deepEqual(await list(`${own}*`), []);
      const keys = [...special.map((text) => own + text), `${own}ab`, `${own}a-b`].toSorted();
      const claims = keys.map((key) => context.claim(local, { key, owner: "the holder" }));
      for (const claim of claims) await context.acquireWithin(claim);
      const found = await list(`${own}*`);
      assert.deepEqual(named(found), keys);
      // Each member of a quorum records `since` on its own clock, and two calls may get their results from different
      // members.
      const times = {
        expiresIn: undefined,
        ...(context.harness.guarantees.exclusion === "quorum" && { since: undefined }),
      };
      for (const [index, status] of found.entries()) {
        const shown = await remote.provider.inspect?.(keys[index] ?? "");
        assert.deepEqual(without(times, status), shown && without(times, shown));
      }
      for (const text of special.filter((candidate) => candidate !== "*")) {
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
