import assert from "node:assert/strict";
import type { Guarantees, LockMode } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { withoutOrder, withoutShared } from "../../context/exemptions.js";
import type { LawContext } from "../../context/law-context.js";
import type { Law } from "../../context/law.js";
import { listenForTurn } from "../../context/waiting-claims.js";
import { now } from "../../time/clock.js";
import { handledLater, settledWithin, until } from "../../time/deadlines.js";
import { ReaderStream } from "./reader-stream.js";

const shared = { mode: "shared" } as const;
const exempt = (guarantees: Guarantees) => withoutShared(guarantees) ?? withoutOrder(guarantees);

/** Laws about the order in which readers and writers are served. */
export const sharedOrder: readonly Law[] = [
  {
    id: "shared/writer-first",
    title: "a waiting writer is not overtaken by readers that come later",
    exempt,
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const reader = context.claim(here, { key, ...shared });
      await context.acquireWithin(reader);
      const writer = context.claim(there, { key });
      assert.equal(await context.tryAcquire(writer), undefined);
      const [waiting, passing] = [
        context.claim(here, { key, ...shared }),
        context.claim(here, { key, ...shared, join: false }),
      ];
      for (const late of [waiting, passing]) {
        assert.equal(await context.tryAcquire(late), undefined, "a reader went before a writer that waits");
      }
      assert.ok(await context.tryAcquire(reader), "a reader that holds lost its hold to a writer that waits");
      await reader.release();
      assert.equal(await context.tryAcquire(waiting), undefined, "a reader went before a writer whose turn it is");
      await context.acquireWithin(writer);
      await writer.release();
      await context.acquireWithin(waiting);
    },
  },
  {
    id: "shared/enter-together",
    title: "consecutive readers at the head of the queue enter together, and no one behind the next writer does",
    exempt,
    async run(context) {
      const peers = [await context.peer(), await context.peer()] as const;
      const key = context.key();
      const holder = context.claim(peers[0], { key });
      await context.acquireWithin(holder);
      const join = (modes: readonly LockMode[]): Promise<Claim[]> => joinQueue(context, peers, key, modes);
      const readers = await join(["shared", "shared", "shared"]);
      const [writer, last] = (await join(["exclusive", "shared"])) as [Claim, Claim];
      const told = listenForTurn(context, ...readers);
      await holder.release();
      await told();
      for (const reader of readers.toReversed()) await context.acquireWithin(reader);
      for (const reader of readers.slice(1)) {
        await reader.release();
        for (const behind of [last, writer]) {
          assert.equal(await context.tryAcquire(behind), undefined, "let in beside a reader");
        }
      }
      const called = listenForTurn(context, writer);
      await readers[0]?.release();
      assert.equal(await context.tryAcquire(last), undefined, "a reader overtook the writer before it");
      await called();
      await context.acquireWithin(writer);
      await writer.release();
      await context.acquireWithin(last);
    },
  },
  {
    id: "shared/leaver",
    title: "a waiting writer that gives up, or dies, lets the readers behind it in",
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
        const told = listenForTurn(context, late);
        if (gone === "released") await writer.release();
        else {
          linked.link.freeze();
          await reader.release();
        }
        const timeout =
          gone === "released"
            ? context.slack
            : Math.max(context.deadWaiter, context.lifetime(writer)) + 2 * context.slack;
        await told(timeout);
        await context.acquireWithin(late, timeout, `the lock behind a ${gone} writer`);
        await late.release();
      }
    },
  },
  {
    id: "shared/dead-waiter",
    title:
      "a reader that died while it waited holds up neither the readers beside it nor the writer behind them for long",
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
      const [readerTold, writerTold] = [listenForTurn(context, reader), listenForTurn(context, writer)];
      await holder.release();
      await readerTold();
      await context.acquireWithin(reader);
      await reader.release();
      const timeout = Math.max(context.deadWaiter, context.lifetime(dead)) + 2 * context.slack;
      await writerTold(timeout);
      await context.acquireWithin(writer, timeout, "the lock behind a dead reader");
    },
  },
  {
    id: "shared/stream",
    title:
      "a writer behind a stream of readers that never ends gets in within two hold times of a reader, and readers go on after it",
    exempt,
    async run(context) {
      const holdTime = Math.max(150, context.slack);
      const key = context.key();
      const stream = new ReaderStream(key, holdTime);
      context.finally(() => stream.stop());
      const writer = await context.locks(await context.peer());
      for (const delay of [0, holdTime / 3, (2 * holdTime) / 3]) {
        stream.read(await context.locks(await context.peer()), delay);
      }
      for (let round = 0; round < 2; round++) {
        const before = stream.entered;
        await until(
          () => stream.entered >= before + 3 && stream.inside > 0,
          6 * holdTime + 2_000,
          "a stream of readers",
        );
        const since = now();
        const lock = await settledWithin(
          2 * holdTime,
          handledLater(writer.acquire(key)),
          `a writer behind a stream of readers`,
        );
        assert.equal(stream.inside, 0, `a writer was let in beside a reader, after ${now() - since} ms`);
        assert.equal(await lock.release(), true);
      }
    },
  },
];

/** Makes claims of two processes wait in this order. */
async function joinQueue(
  context: LawContext,
  peers: readonly [Parameters<LawContext["claim"]>[0], Parameters<LawContext["claim"]>[0]],
  key: string,
  modes: readonly LockMode[],
): Promise<Claim[]> {
  const queue: Claim[] = [];
  for (const [place, mode] of modes.entries()) {
    const claim = context.claim(peers[place % 2 === 0 ? 0 : 1], { key, mode });
    assert.equal(await context.tryAcquire(claim), undefined);
    queue.push(claim);
  }
  return queue;
}
