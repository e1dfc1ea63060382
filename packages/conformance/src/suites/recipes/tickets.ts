import assert from "node:assert/strict";
import type { Locks } from "@dlock/core";
import {
  acquireById,
  createTicket,
  extendById,
  extendTicket,
  inspectById,
  releaseById,
  releaseTicket,
  resumeTicket,
  withTicket,
} from "@dlock/core/recipes";
import { hasCode } from "../../context/assertions.js";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { now, sleep } from "../../time/clock.js";
import { assumeHoldLasted } from "../../time/short-holds.js";

/** Opens the locks of another process. */
async function openLocks(context: TestContext): Promise<Locks> {
  return context.locks(await context.peer(), { ttl: context.longTtlMs });
}

function newTicketId(): string {
  return crypto.randomUUID().replaceAll("-", "");
}

/** Conformance tests for tickets, which hand a lock to another process. */
export const tickets: readonly ConformanceTest[] = [
  {
    id: "tickets/round-trip",
    title: "a ticket keeps the lock held, and another process resumes it with a larger fencing token",
    offer: "transfer",
    async run(context) {
      const [sender, worker, other] = [await openLocks(context), await openLocks(context), await context.peer()];
      const key = context.key();
      const lock = await sender.acquire(key);
      const ticket = await createTicket(lock, { ttl: context.longTtlMs });
      await lock.release();
      await sender.close();
      await context.assertTaken(other, key);
      const resumed = await resumeTicket(worker, ticket);
      assert.ok(resumed, "the ticket could not be resumed");
      assert.ok(resumed.fencingToken > lock.fencingToken, "the fencing token did not grow");
      await resumed.extend();
      await context.assertTaken(other, key);
      await resumed.release();
      assert.ok((await context.assertFree(other, key)) > resumed.fencingToken, "the next token is not larger");
    },
  },
  {
    id: "tickets/one-winner",
    title: "of several processes that resume one ticket, exactly one gets the lock, and the others do not disturb it",
    offer: "transfer",
    async run(context) {
      const workers = [await openLocks(context), await openLocks(context), await openLocks(context)] as const;
      const key = context.key();
      let lock = await workers[0].acquire(key);
      for (let round = 0; round < 5; round++) {
        const ticket = await createTicket(lock, { ttl: context.longTtlMs });
        const results = await Promise.all(workers.map((worker) => resumeTicket(worker, ticket)));
        const [winner, ...others] = results.filter((result) => result !== undefined);
        assert.ok(winner, "no process resumed the ticket");
        assert.equal(others.length, 0, "several processes resumed one ticket");
        assert.equal(await extendTicket(workers[1], ticket, { ttl: context.longTtlMs }), false);
        assert.equal(await releaseTicket(workers[1], ticket), false);
        lock = winner;
      }
      await lock.extend();
    },
  },
  {
    id: "tickets/former-holder",
    title: "a late renewal, transfer or release by the first holder does not affect the ticket or the next holder",
    offer: "transfer",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const [first, second] = [context.claim(here, { key }), context.claim(there, { key, join: false })];
      const [ticketId, lease] = [newTicketId(), { owner: "conformance", ttl: context.longTtlMs }];
      const issue = async () => first.transfer?.({ toTicket: ticketId, ...lease }, now() + 5_000);
      await context.acquireWithin(first);
      assert.notEqual(await issue(), undefined);
      assert.equal(await first.renew?.(context.longTtlMs), false, "the first holder renewed the ticket's lease");
      assert.notEqual(await second.transfer?.({ fromTicket: ticketId, ...lease }, now() + 5_000), undefined);
      assert.equal(await issue(), undefined, "a repeated transfer revived a used ticket");
      await first.release();
      assert.equal(await second.renew?.(context.longTtlMs), true, "the next holder lost the lock");
    },
  },
  {
    id: "tickets/lost-reply",
    title: "a transfer that is repeated after a lost reply succeeds with the same fencing token",
    offer: "transfer",
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const [first, second] = [context.claim(here, { key }), context.claim(there, { key, join: false })];
      const [ticketId, lease] = [newTicketId(), { owner: "conformance", ttl: context.longTtlMs }];
      await context.acquireWithin(first);
      const steps = [
        async () => first.transfer?.({ toTicket: ticketId, ...lease }, now() + 5_000),
        async () => second.transfer?.({ fromTicket: ticketId, ...lease }, now() + 5_000),
      ];
      for (const step of steps) {
        const token = await step();
        assert.notEqual(token, undefined);
        assert.equal(await step(), token);
      }
    },
  },
  {
    id: "tickets/late-request",
    title: "an attempt to resume that arrives after its deadline leaves the ticket valid",
    offer: "transfer",
    needs: ["openLinked"],
    async run(context) {
      const [sender, slow] = [await openLocks(context), await context.linkedPeer()];
      const key = context.key();
      await context.assertFree(slow, key);
      const ticket = await createTicket(await sender.acquire(key), { ttl: context.longTtlMs });
      const slowLocks = await context.locks(slow, { backendTimeout: context.slackMs / 2 });
      slow.link.freeze();
      await assert.rejects(resumeTicket(slowLocks, ticket), hasCode("LOCK_BACKEND"));
      await sleep(20);
      slow.link.heal();
      await sleep(context.slackMs);
      assert.ok(await resumeTicket(sender, ticket), "the late request consumed the ticket");
    },
  },
  {
    id: "tickets/expiry",
    title: "a ticket expires after its ttl, and then takes neither the free lock nor that of the next holder",
    offer: "transfer",
    async run(context) {
      const [locks, other] = [await openLocks(context), await context.peer()];
      const key = context.key();
      const ticket = await createTicket(await locks.acquire(key), { ttl: context.ttl });
      await context.assertFree(other, key, context.ttl + context.slackMs);
      assert.equal(await resumeTicket(locks, ticket), undefined, "an expired ticket took a free lock");
      const next = context.claim(other, { key });
      await context.acquireWithin(next);
      assert.equal(await extendTicket(locks, ticket, { ttl: context.longTtlMs }), false);
      assert.equal(await releaseTicket(locks, ticket), false);
      assert.equal(await next.renew?.(context.longTtlMs), true, "an expired ticket affected the next holder");
    },
  },
  {
    id: "tickets/extension",
    title: "an extended ticket outlasts its first ttl, is never shortened, and can be released",
    offer: "transfer",
    async run(context) {
      const [sender, worker, other] = [await openLocks(context), await openLocks(context), await context.peer()];
      const key = context.key();
      await worker.withLock(key, () => {});
      const ttl = context.ttl + context.slackMs;
      const lock = await sender.acquire(key);
      const validUntil = now() + ttl;
      const ticket = await createTicket(lock, { ttl });
      const isExtended = await extendTicket(worker, ticket, { ttl: context.longTtlMs });
      assumeHoldLasted(isExtended || now() < validUntil, "the ticket expired before its extension");
      assert.equal(isExtended, true, "a valid ticket was not extended");
      assert.equal(await extendTicket(worker, ticket, { ttl: 10 }), true);
      await sleep(ttl + 50);
      await context.assertTaken(other, key);
      assert.equal(await releaseTicket(worker, ticket), true);
      await context.assertFree(other, key);
    },
  },
  {
    id: "tickets/retry",
    title: "after a failed task, the same ticket holds the lock again, ahead of a waiter",
    offer: "transfer",
    async run(context) {
      const [worker, other] = [await openLocks(context), await openLocks(context)];
      const key = context.key();
      const options = { retryTtl: context.longTtlMs };
      const ticket = await other.withLock(key, (lock) => createTicket(lock, { ttl: context.longTtlMs }));
      const waiter = Promise.allSettled([worker.withLock(key, () => {})]);
      const failure = new Error("the task failed");
      for (const locks of [worker, other, worker]) {
        await assert.rejects(
          withTicket(locks, ticket, options, () => Promise.reject(failure)),
          failure,
        );
      }
      assert.ok(await withTicket(other, ticket, options, () => {}), "the retry could not resume the ticket");
      assert.equal((await waiter)[0].status, "fulfilled");
    },
  },
  {
    id: "tickets/by-id",
    title: "any process extends and releases a lock by its id, which can hold several keys and be used again",
    offer: "transfer",
    async run(context) {
      const [first, second, other] = [await openLocks(context), await openLocks(context), await context.peer()];
      const [key, otherKey] = [context.key(), context.key()];
      const lease = { ttl: context.longTtlMs };
      const options = { ...lease, waitTimeout: context.longTtlMs };
      await acquireById(first, otherKey, "id", options);
      for (let round = 0; round < 2; round++) {
        const { fencingToken, isNew } = await acquireById(first, key, "id", options);
        assert.ok(isNew, "the id held the lock already");
        assert.deepEqual(await acquireById(second, key, "id", options), { fencingToken, isNew: false });
        assert.equal(await extendById(second, key, "wrong", lease), false);
        assert.equal(await releaseById(second, key, "wrong"), false);
        await context.assertTaken(other, key);
        if (other.provider.inspect !== undefined) {
          assert.ok(await inspectById(second, key, "id"), "inspect does not report the label of the transfer");
          assert.equal(await inspectById(second, key, "wrong"), undefined);
        }
        assert.equal(await releaseById(second, key, "id"), true);
      }
      await context.assertFree(other, key);
      assert.equal(await extendById(second, otherKey, "id", lease), true, "a release affected another key of the id");
    },
  },
  {
    id: "tickets/unsupported",
    title: "a backend without tickets refuses to create one, and the lock stays held",
    withoutOffer: "transfer",
    async run(context) {
      const peer = await context.peer();
      const key = context.key();
      // A harness need not list `transfer` among its offers.
      if (context.claim(peer, { key }).transfer !== undefined) return;
      const lock = await (await context.locks(peer)).acquire(key, { ttl: context.longTtlMs });
      await assert.rejects(createTicket(lock, { ttl: context.longTtlMs }), hasCode("LOCK_CONFIG"));
      lock.throwIfLost();
    },
  },
];
