import assert from "node:assert/strict";
import type { Lock } from "@dlock/core";
import { countCalls } from "../../context/call-counter.js";
import type { LawContext } from "../../context/law-context.js";
import type { Law } from "../../context/law.js";
import { abortTime, assertKeepsOut } from "../../context/observations.js";
import { now, sleep } from "../../time/clock.js";
import { settledWithin } from "../../time/deadlines.js";

/** Laws about the renewal of holds. */
export const renewal: readonly Law[] = [
  {
    id: "renewal/keeps",
    title: "a hold outlasts its ttl many times while its process lives, and nobody else gets in",
    async run(context) {
      const [holder, other] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const key = context.key();
      const lock = await holder.acquire(key, { ttl: context.ttl });
      for (const end = now() + 3 * lock.ttl; now() < end; await sleep(lock.ttl / 5)) await assertKeepsOut(lock, other);
      assert.equal(await lock.release(), true);
    },
  },
  {
    id: "renewal/passing-trouble",
    title: "trouble on the link that is over well before the ttl costs no hold",
    needs: ["openLinked"],
    async run(context) {
      const peer = await context.linkedPeer();
      const locks = await context.locks(peer);
      const lock = await locks.acquire(context.key(), { ttl: 2 * context.ttl });
      for (let round = 0; round < 2; round++) {
        peer.link.freeze();
        await sleep(lock.ttl * 0.4);
        peer.link.heal();
        await sleep(lock.ttl);
        lock.throwIfLost();
      }
      assert.equal(await lock.release(), true);
    },
  },
  {
    id: "renewal/lost-answers",
    title:
      "renewals whose answers are lost for less than the ttl cost no hold, unless it lives by the connection: then its holder is told",
    needs: ["openLinked"],
    async run(context) {
      const { lock, told } = await holdThrough(context, "dropReplies");
      // A connection that loses data in the middle cannot go on.
      if (context.harness.guarantees.alive === "connection") {
        return void (await settledWithin(lock.ttl + context.slack, told, "the signal"));
      }
      await sleep(lock.ttl);
      lock.throwIfLost();
      assert.equal(await lock.release(), true);
    },
  },
  {
    id: "renewal/brief-cut",
    title:
      "a connection that is back well before the ttl costs no hold, unless the hold lives by the connection: then its holder is told",
    needs: ["openLinked"],
    async run(context) {
      const { lock, told } = await holdThrough(context, "cut");
      if (context.harness.guarantees.alive === "connection") {
        await settledWithin(lock.ttl + context.slack, told, "the signal");
      } else await sleep(lock.ttl);
      assert.equal(lock.signal.aborted, context.harness.guarantees.alive === "connection");
    },
  },
  {
    id: "renewal/late-answer",
    title:
      "a hold lives on over a slow link, on which the answer to a renewal takes more than a third of the ttl, or a quarter of a session",
    needs: ["openLinked"],
    async run(context) {
      const [peer, other] = [await context.linkedPeer(), await context.peer()];
      const [holder, others] = [await context.locks(peer), await context.locks(other)];
      const key = context.key();
      // Long enough that the delays of a busy machine are small beside it. A session keeps the timeout of the harness.
      // It does not grow with the pace: an adapter may drop a connection whose answers take many seconds.
      const lock = await holder.acquire(key, { ttl: Math.max(6 * (context.harness.timing?.ttl ?? 0), 5_000) });
      // To prove that a session is alive may take two round trips.
      const share = context.harness.guarantees.alive === "session" ? 0.25 : 0.37;
      peer.link.delay((lock.ttl * share) / 2);
      for (const end = now() + 2 * lock.ttl; now() < end; await sleep(lock.ttl / 5)) await assertKeepsOut(lock, others);
      peer.link.heal();
      assert.equal(await lock.release(), true);
    },
  },
  {
    id: "renewal/rate",
    title: "a tiny ttl does not turn renewal into a busy loop",
    async run(context) {
      const watched = countCalls((await context.peer()).provider);
      const locks = await context.locks(watched);
      const lock = await locks.acquire(context.key(), { ttl: Math.ceil(context.ttl / 8) });
      const span = 8 * lock.ttl;
      await sleep(span);
      const renewals = watched.calls("renew");
      assert.ok(renewals <= (5 * span) / lock.ttl, `${renewals} renewals in ${span} ms at a ttl of ${lock.ttl} ms`);
      await lock.release();
    },
  },
  {
    id: "renewal/together",
    title: "of several holds that are renewed together, only the one that ended is reported lost",
    offer: "forceRelease",
    async run(context) {
      const [locks, other] = [await context.locks(await context.peer()), await context.peer()];
      const take = () => locks.acquire(context.key(), { ttl: 2 * context.ttl });
      const [ended, ...kept] = await Promise.all([take(), take(), take(), take()]);
      const told = abortTime(ended.signal);
      assert.equal(await other.provider.forceRelease?.(ended.key), true);
      await settledWithin(ended.ttl + context.slack, told, "the signal of the hold that ended");
      await sleep(ended.ttl);
      for (const lock of kept) assert.equal(await lock.release(), true, "a hold was lost with another one");
    },
  },
  {
    id: "renewal/in-flight",
    title: "a renewal that is under way when the claim is released does not bring the hold back",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      for (let round = 0; round < 10; round++) {
        const claim = context.claim(here, { key });
        await context.acquireWithin(claim);
        const renewal = claim.renew?.(context.longTtl).catch(() => undefined);
        if (round % 2 === 1) await sleep(Math.random() * 3);
        await claim.release();
        await renewal;
        await context.assertFree(there, key);
      }
    },
  },
];

/** Acquires a lock, and breaks its link for 0.45 of the ttl, which includes the first renewal. `told` resolves when the holder learns of a loss. */
async function holdThrough(
  context: LawContext,
  fault: "dropReplies" | "cut",
): Promise<{ readonly lock: Lock; readonly told: Promise<number> }> {
  const peer = await context.linkedPeer();
  const locks = await context.locks(peer);
  // The fault, and core's pause after it, take at most 0.55 of the ttl. The rest has to be enough to acquire, to connect and to renew, each within the slack.
  const lock = await locks.acquire(context.key(), { ttl: Math.max(2 * context.ttl, 7 * context.slack) });
  const told = abortTime(lock.signal);
  peer.link[fault]();
  await sleep(lock.ttl * 0.45);
  peer.link.heal();
  return { lock, told };
}
