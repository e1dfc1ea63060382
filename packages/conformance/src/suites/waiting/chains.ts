import assert from "node:assert/strict";
import type { FencingToken } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import type { ConformanceTest } from "../../context/conformance-test.js";
import type { TestContext } from "../../context/context.js";
import type { Peer } from "../../harness/harness.js";
import { now, sleep } from "../../time/clock.js";

/** Tests of `Claim.tryAfter`. */
export const chains: readonly ConformanceTest[] = [
  {
    id: "try-after/grants",
    title: "an attempt behind a holder of another key takes a free lock, but not a taken one",
    offer: "tryAfter",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const [previous, key] = [await holderOf(context, local), context.key()];
      const first = context.claim(local, { key, join: false });
      const token = await tryAfter(first, previous);
      assert.ok(token !== undefined, "a free lock was refused");
      await context.assertTaken(remote, key);
      const second = context.claim(local, { key, join: false });
      assert.equal(await tryAfter(second, previous), undefined, "a taken lock was granted");
      await first.release();
      assert.ok((await context.assertFree(remote, key)) > token, "the next token is not larger");
    },
  },
  {
    id: "try-after/needs-previous",
    title: "an attempt behind a claim that waits, or has released its lock, leaves its key free",
    offer: "tryAfter",
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const takenKey = context.key();
      await context.acquireWithin(context.claim(remote, { key: takenKey }));
      const waiter = context.claim(local, { key: takenKey });
      assert.equal(await context.tryAcquire(waiter), undefined);
      const formerHolder = await holderOf(context, local);
      await formerHolder.release();
      for (const previous of [waiter, formerHolder]) {
        const key = context.key();
        const token = await tryAfter(context.claim(local, { key, join: false }), previous);
        assert.equal(token, undefined, "a later key was granted without the earlier one");
        await context.assertFree(remote, key);
      }
    },
  },
  {
    id: "try-after/late-request",
    title: "an attempt behind a holder leaves its key free if it arrives after its deadline",
    offer: "tryAfter",
    needs: ["openLinked"],
    async run(context) {
      const [local, remote] = [await context.linkedPeer(), await context.peer()];
      const [previous, key] = [await holderOf(context, local), context.key()];
      local.link.freeze();
      const reply = tryAfter(context.claim(local, { key, join: false }), previous, context.slackMs / 2);
      await assert.rejects(context.within(5_000, reply, "the attempt"), { code: "LOCK_BACKEND" });
      await sleep(20);
      local.link.heal();
      await sleep(context.slackMs);
      await context.assertFree(remote, key);
    },
  },
];

async function holderOf(context: TestContext, peer: Peer): Promise<Claim> {
  const holder = context.claim(peer, { key: context.key() });
  await context.acquireWithin(holder);
  return holder;
}

async function tryAfter(claim: Claim, previous: Claim, timeoutMs = 5_000): Promise<FencingToken | undefined> {
  return claim.tryAfter?.(previous, now() + timeoutMs);
}
