import assert from "node:assert/strict";
import type { Guarantees, LockMode } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { withoutOrder, withoutShared } from "../../context/exemptions.js";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { listenForTurn } from "../../context/waiting-claims.js";
import { now } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";
import { ReaderStream } from "./reader-stream.js";
import { assertReleases } from "../../context/assertions.js";
import { withShortTtl } from "../../time/short-holds.js";

const shared = { mode: "shared" } as const;
const exempt = (guarantees: Guarantees) => withoutShared(guarantees) ?? withoutOrder(guarantees);

/** Tests of the order in which readers and writers get the lock. */
export const sharedOrder: readonly ConformanceTest[] = [
  {
    id: "shared/writer-first",
    title: "later readers do not overtake a waiting writer",
    exempt,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const reader = context.claim(local, { key, ...shared });
      await context.acquireWithin(reader);
      const writer = context.claim(remote, { key });
      assert.equal(await context.tryAcquire(writer), undefined);
      const [waiting, nonJoining] = [
        context.claim(local, { key, ...shared }),
        context.claim(local, { key, ...shared, join: false }),
      ];
      for (const late of [waiting, nonJoining]) {
        await context.assertStaysBehind(late, "a reader overtook a waiting writer");
      }
      assert.ok(await context.tryAcquire(reader), "a reader lost its hold to a waiting writer");
      await reader.release();
      await context.assertStaysBehind(waiting, "a reader overtook a writer whose turn it is");
      await context.acquireWithin(writer);
      await writer.release();
      await context.acquireWithin(waiting);
    },
  },
  {
    id: "shared/enter-together",
    title: "consecutive readers at the head of the queue enter together, but readers behind the next writer wait",
    exempt,
    async run(context) {
      const peers = [await context.peer(), await context.peer()] as const;
      const key = context.key();
      const holder = context.claim(peers[0], { key });
      await context.acquireWithin(holder);
      const join = (modes: readonly LockMode[]): Promise<Claim[]> => joinQueue(context, peers, key, modes);
      const readers = await join(["shared", "shared", "shared"]);
      const [writer, last] = (await join(["exclusive", "shared"])) as [Claim, Claim];
      const notified = listenForTurn(context, ...readers);
      await holder.release();
      await notified();
      for (const reader of readers.toReversed()) await context.acquireWithin(reader);
      for (const reader of readers.slice(1)) {
        await reader.release();
        for (const behind of [last, writer]) {
          assert.equal(
            await context.tryAcquire(behind),
            undefined,
            "a claim behind the readers got the lock while a reader held it",
          );
        }
      }
      const writerNotified = listenForTurn(context, writer);
      await readers[0]?.release();
      await context.assertStaysBehind(last, "a reader overtook the writer before it");
      await writerNotified();
      await context.acquireWithin(writer);
      await writer.release();
      await context.acquireWithin(last);
    },
  },
  {
    id: "shared/leaver",
    title: "when a waiting writer leaves or dies, the readers behind it get the lock",
    exempt,
    needs: ["openLinked"],
    async run(context) {
      const [peer, linked] = [await context.peer(), await context.linkedPeer()];
      const key = context.key();
      const reader = context.claim(peer, { key, ...shared });
      await context.acquireWithin(reader);
      for (const gone of ["released", "dead"] as const) {
        const writer = context.claim(linked, { key, ttl: context.ttl });
        assert.equal(await context.tryAcquire(writer), undefined);
        const late = context.claim(peer, { key, ...shared });
        assert.equal(await context.tryAcquire(late), undefined);
        const notified = listenForTurn(context, late);
        if (gone === "released") {
          await withShortTtl(context.ttl, () => writer.release());
        } else {
          linked.link.freeze();
          await reader.release();
        }
        const timeout =
          gone === "released"
            ? context.slackMs
            : Math.max(context.deadWaiterMs, context.lifetimeMs(writer)) + 2 * context.slackMs;
        await notified(gone === "released" ? undefined : timeout);
        await context.acquireWithin(late, timeout, `the lock behind a ${gone} writer`);
        await late.release();
      }
    },
  },
  {
    id: "shared/dead-waiter",
    title: "a reader that dies while waiting blocks other readers and the next writer only for a bounded time",
    exempt,
    needs: ["openLinked"],
    async run(context) {
      const [peer, linked] = [await context.peer(), await context.linkedPeer()];
      const key = context.key();
      const holder = context.claim(peer, { key });
      await context.acquireWithin(holder);
      const dead = context.claim(linked, { key, ...shared, ttl: context.ttl });
      assert.equal(await context.tryAcquire(dead), undefined);
      const [reader, writer] = [context.claim(peer, { key, ...shared }), context.claim(peer, { key })];
      for (const claim of [reader, writer]) assert.equal(await context.tryAcquire(claim), undefined);
      linked.link.freeze();
      const [readerNotified, writerNotified] = [listenForTurn(context, reader), listenForTurn(context, writer)];
      await holder.release();
      await readerNotified();
      await context.acquireWithin(reader);
      await reader.release();
      const timeout = Math.max(context.deadWaiterMs, context.lifetimeMs(dead)) + 2 * context.slackMs;
      await writerNotified(timeout);
      await context.acquireWithin(writer, timeout, "the lock behind a dead reader");
    },
  },
  {
    id: "shared/stream",
    title: "an endless stream of readers delays a writer by at most two read holds, and continues after the writer",
    exempt,
    async run(context) {
      const holdMs = Math.max(150, context.slackMs);
      const key = context.key();
      const stream = new ReaderStream(key, holdMs);
      context.finally(() => stream.stop());
      const writer = await context.locks(await context.peer());
      for (const delay of [0, holdMs / 3, (2 * holdMs) / 3]) {
        stream.read(await context.locks(await context.peer()), delay);
      }
      for (let round = 0; round < 2; round++) {
        const before = stream.entered;
        await context.until(
          () => stream.entered >= before + 3 && stream.inside > 0,
          6 * holdMs + 2_000,
          "a stream of readers",
        );
        const since = now();
        const lock = await context.within(
          2 * holdMs,
          handledLater(writer.acquire(key)),
          `a writer behind a stream of readers`,
        );
        assert.equal(stream.inside, 0, `a writer got the lock while a reader held it, after ${now() - since} ms`);
        await assertReleases(lock);
      }
    },
  },
];

/** Queues one claim for each mode, in order, alternating between the two peers. */
async function joinQueue(
  context: TestContext,
  peers: readonly [Parameters<TestContext["claim"]>[0], Parameters<TestContext["claim"]>[0]],
  key: string,
  modes: readonly LockMode[],
): Promise<Claim[]> {
  const queue: Claim[] = [];
  for (const [index, mode] of modes.entries()) {
    const claim = context.claim(peers[index % 2 === 0 ? 0 : 1], { key, mode });
    assert.equal(await context.tryAcquire(claim), undefined);
    queue.push(claim);
  }
  return queue;
}
