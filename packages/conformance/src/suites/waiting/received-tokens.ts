import assert from "node:assert/strict";
import type { FencingToken } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import type { ConformanceTest } from "../../context/conformance-test.js";
import type { TestContext } from "../../context/context.js";
import { nextTurn } from "../../context/waiting-claims.js";
import type { Peer } from "../../harness/harness.js";

const ttl = 60_000;
/** A backend may send a token only to a waiter that has just asked, and a busy machine can miss that moment. */
const maxRounds = 100;

/** Tests of `Claim.received`. */
export const receivedTokens: readonly ConformanceTest[] = [
  {
    id: "received/holds",
    title: "a token that a waiter receives belongs to its own hold, which has a full lease",
    offer: ["received", "inspect"],
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const { key, waiter, token, formerToken } = await receiveToken(context, local, remote);
      assert.ok(waiter.received?.claim === waiter, "the token names another claim");
      assert.ok(token > formerToken, "the token is not larger than that of the former holder");
      const [holder] = (await local.provider.inspect?.(key))?.holders ?? [];
      assert.equal(holder?.fencingToken, token, "the backend has no hold with this token");
      assert.ok((holder.expiresIn ?? ttl) > ttl / 2, "the hold has only a short lease");
      assert.equal(await context.tryAcquire(waiter), token, "the next attempt returns another token");
    },
  },
  {
    id: "received/forgotten",
    title: "a received token is unset by the next attempt",
    offer: ["received", "evict"],
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const { key, waiter, token } = await receiveToken(context, local, remote);
      await local.provider.evict?.(key, token);
      await context.acquireWithin(context.claim(local, { key, ttl }));
      assert.equal(await context.tryAcquire(waiter), undefined);
      assert.equal(waiter.received, undefined, "a refused claim still reports its former token");
    },
  },
];

interface Receipt {
  readonly key: string;
  readonly waiter: Claim;
  readonly token: FencingToken;
  readonly formerToken: FencingToken;
}

async function receiveToken(context: TestContext, local: Peer, remote: Peer): Promise<Receipt> {
  for (let round = 0; round < maxRounds; round++) {
    const key = context.key();
    const holder = context.claim(local, { key, ttl });
    const { token: formerToken } = await context.acquireWithin(holder);
    const waiter = context.claim(remote, { key, ttl });
    assert.equal(await context.tryAcquire(waiter), undefined);
    await holder.release();
    await context.wokenWithin(context.slackMs, nextTurn(context, waiter), "waitTurn");
    if (waiter.received !== undefined) return { key, waiter, token: waiter.received.token, formerToken };
    await waiter.release();
  }
  return assert.fail(`no waiter has received a token in ${maxRounds} releases`);
}
