import assert from "node:assert/strict";
import type { FencingToken, LockStatus } from "@dlock/core";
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
      const tokens: FencingToken[] = [];
      for (const claim of claims) tokens.push((await context.acquireWithin(claim)).token);
      const found = await list(`${own}*`);
      assert.deepEqual(named(found), keys);
      // Each member of a quorum has its own `since` and token, and a distant one may join a hold between the two calls.
      // Each result is therefore compared with the token of the holder.
      const isQuorum = context.harness.guarantees.exclusion === "quorum";
      const varying = {
        expiresIn: undefined,
        ...(isQuorum && { since: undefined, fencingToken: undefined, tokenMayDiffer: undefined }),
      };
      for (const [index, status] of found.entries()) {
        const shown = await remote.provider.inspect?.(keys[index] ?? "");
        assert.deepEqual(without(varying, status), shown && without(varying, shown));
        if (!isQuorum) continue;
        for (const holder of [status.holders[0], shown?.holders[0]]) {
          assert.ok(context.showsToken(holder, tokens[index] ?? 0n), `"${status.key}" is shown with a wrong token`);
        }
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

const without = (fields: object, { holders, ...status }: LockStatus): object => ({
  ...status,
  holders: holders.map((holder) => ({ ...holder, ...fields })),
});
