import assert from "node:assert/strict";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { hasCode } from "../../context/assertions.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { withShortTtl } from "../../time/short-holds.js";

const long = "k".repeat(300);

/**
 * Names that some store case-folds, trims, normalises, truncates, quotes, splits or treats as a pattern. The names in
 * one row are easily confused with each other.
 */
const rows = [
  ["a", "A", "a ", " a", "a\n", "a\t"],
  ["é", "e\u0301", "ß", "ss", "ı", "i", "I", "İ", "日本", "🔒", "🔑"],
  ["'", '"', "''", "`", "\\", "\\\\", "--", ";", "$1", "?"],
  ["%", "_", "%41", "A", "*", "[a]", "a", ".*"],
  ["{}", "{a}", "{a}b", "}a", "{", "}{", "a"],
  ["/", "//", "a/b", "a//b", "/a", "a/", ".", "..", "../a", "a"],
  ["a:b", "a|b", "a,b", "null", "0", "00", "-0", "1e1", "10"],
  [long, `${long}a`, `${long}b`, `${"é".repeat(200)}a`, `${"é".repeat(200)}b`, `${long}/${long}`],
];

/** Tests of the keys and options that users pass in. */
export const input: readonly ConformanceTest[] = [
  {
    id: "input/keys",
    title: "similar keys are distinct locks: long keys, Unicode, quotes, braces, slashes, patterns, spaces and case",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const prefix = context.key();
      for (const row of rows) {
        const held = new Map<string, Claim>();
        for (const key of row.flatMap((name) => [`${prefix}${name}`, `${name}${prefix}`])) {
          const claim = context.claim(local, { key, join: false });
          assert.notEqual(
            await context.tryAcquire(claim),
            undefined,
            `${JSON.stringify(key)} is taken although it was never acquired`,
          );
          await context.assertTaken(remote, key);
          held.set(key, claim);
        }
        for (const [key, claim] of held) {
          await claim.release();
          await context.assertFree(remote, key);
        }
      }
    },
  },
  {
    id: "input/bare-keys",
    title: "a key can consist of only special characters",
    async run(context) {
      const peer = await context.peer();
      for (const key of ["'", '"', "*", "{}", "/", "..", " ", "%", "\\"]) {
        const claim = context.claim(peer, { key, ttl: context.ttl });
        await context.acquireWithin(claim, 2 * context.ttl + context.slackMs);
        await withShortTtl(context.ttl, () => claim.release());
      }
    },
  },
  {
    id: "input/claim-does-nothing",
    title: "creating a claim has no effect until one of its methods is called",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      context.claim(local, { key });
      await context.assertFree(remote, key);
      const holder = context.claim(remote, { key });
      await context.acquireWithin(holder);
      context.claim(local, { key });
      await holder.release();
      await context.assertFree(remote, key);
      await context.claim(local, { key }).release();
      await context.assertFree(remote, key);
    },
  },
  {
    id: "input/shared-refused",
    title: "a provider without shared mode rejects a shared claim with a LockConfigError",
    exempt: ({ modes }) => (modes.includes("shared") ? "modes: shared" : undefined),
    run: (context) => refuses(context, { mode: "shared" }),
  },
  {
    id: "input/limit-refused",
    title: "a provider without semaphores rejects a limit above 1 with a LockConfigError",
    exempt: ({ modes }) => (modes.includes("semaphore") ? "modes: semaphore" : undefined),
    run: (context) => refuses(context, { limit: 2 }),
  },
  {
    id: "input/inspect",
    title: "inspect shows the holder with its owner and token, the waiters, and nothing for a free lock",
    offer: "inspect",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      assert.deepEqual(await local.provider.inspect?.(key), { key, holders: [], waiters: [] });
      const holder = context.claim(local, { key, owner: "the holder" });
      const { token } = await context.acquireWithin(holder);
      const waiter = context.claim(remote, { key, owner: "the waiter" });
      assert.equal(await context.tryAcquire(waiter), undefined);
      const status = await remote.provider.inspect?.(key);
      assert.equal(status?.key, key);
      assert.equal(status.holders.length, 1);
      const [shown] = status.holders;
      assert.deepEqual({ owner: shown?.owner, mode: shown?.mode }, { owner: "the holder", mode: "exclusive" });
      assert.ok(context.showsToken(shown, token), "inspect shows another token than the holder has");
      if (shown?.expiresIn !== undefined) assert.ok(shown.expiresIn > 0 && shown.expiresIn <= context.longTtlMs);
      if (context.harness.guarantees.order === "fifo") {
        assert.deepEqual(status.waiters, [{ owner: "the waiter", mode: "exclusive" }]);
      }
      await waiter.release();
      await holder.release();
      assert.deepEqual(await remote.provider.inspect?.(key), { key, holders: [], waiters: [] });
    },
  },
];

async function refuses(context: Parameters<ConformanceTest["run"]>[0], request: Partial<ClaimRequest>): Promise<void> {
  const peer = await context.peer();
  assert.throws(() => context.claim(peer, { key: context.key(), ...request }), hasCode("LOCK_CONFIG"));
  const locks = await context.locks(peer);
  await assert.rejects(locks.acquire(context.key(), request), hasCode("LOCK_CONFIG"));
}
