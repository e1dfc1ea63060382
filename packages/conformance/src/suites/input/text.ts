import assert from "node:assert/strict";
import type { FencingToken, Lock, LockMode, LockStatus } from "@dlock/core";
import type { Claim } from "@dlock/core/adapter";
import { hasCode, nameInFailure } from "../../context/assertions.js";
import type { TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import type { Peer } from "../../harness/harness.js";
import { hostilePrefixes, hostileTexts, refusedTexts } from "./hostile-text.js";

const keyCount = 150;
/** Some backends need a connection for each hold, so the holds are spread over several peers. */
const peerCount = 3;

interface Held {
  readonly key: string;
  readonly owner: string;
  readonly mode: LockMode;
  readonly claim: Claim;
  readonly token: FencingToken;
  readonly by: Peer;
  /** A peer that does not hold the lock. */
  readonly other: Peer;
}

/** Tests of unusual strings in keys, owners and prefixes. */
export const text: readonly ConformanceTest[] = [
  {
    id: "text/held-at-once",
    title: "150 hostile keys that are held at the same time are distinct locks and are released independently",
    runsAlone: true,
    async run(context) {
      const held = await holdAll(context);
      await forEachHold(held, ({ key, other }) => context.assertTaken(other, key));
      const [first, ...rest] = held as readonly [Held, ...Held[]];
      await first.claim.release();
      await nameInFailure(first.key, async () => {
        await context.assertFree(first.other, first.key);
      });
      await forEachHold(rest, async ({ key, claim, other }) => {
        await context.assertTaken(other, key);
        await claim.release();
        await context.assertFree(other, key);
      });
    },
  },
  {
    id: "text/shown",
    title: "inspect returns 150 hostile keys and owners unchanged",
    offer: "inspect",
    runsAlone: true,
    async run(context) {
      await forEachHold(await holdAll(context), async ({ key, owner, mode, token, claim, other }) => {
        const shown = await context.retryTransientErrors(async () => other.provider.inspect?.(key));
        assert.deepEqual(names(shown), { key, holders: [{ owner, mode }], waiters: [] });
        // Other clients may raise the store's tokens, so `inspect` may show a larger one. `input/inspect` checks the
        // exact token.
        assert.ok(
          (shown?.holders[0]?.fencingToken ?? 0n) >= token,
          "inspect shows a smaller token than the holder has",
        );
        await claim.release();
      });
    },
  },
  {
    id: "text/prefixes",
    title: "a hostile prefix is only a part of the key, so one name under different prefixes gives distinct locks",
    runsAlone: true,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const locks = await context.locks(local);
      const name = context.key();
      const held: Lock[] = [];
      for (const prefix of hostilePrefixes()) {
        await nameInFailure(prefix, async () => {
          await context.assertFree(remote, prefix + name);
          const lock = await context.within(
            5_000 + context.slackMs,
            locks.prefixed(prefix).acquire(name),
            "acquiring the prefixed key",
          );
          assert.equal(lock.key, prefix + name);
          held.push(lock);
        });
      }
      for (const lock of held) {
        await nameInFailure(lock.key, async () => {
          await context.assertTaken(remote, lock.key);
          assert.equal(await lock.release(), true, "the lock was no longer held");
          await context.assertFree(remote, lock.key);
        });
      }
      await context.assertFree(remote, name);
    },
  },
  {
    id: "text/refused",
    title: "a string that is empty, too long, or has a NUL or a lone surrogate is rejected before anything is sent",
    async run(context) {
      const { harness } = context;
      const linked = harness.openLinked && (await context.linkedPeer());
      linked?.link.freeze();
      const peer = linked ?? (await context.peer());
      const { provider } = peer;
      const key = context.key();
      for (const bad of refusedTexts()) {
        await nameInFailure(bad, async () => {
          assert.throws(() => context.claim(peer, { key: bad }), hasCode("LOCK_CONFIG"));
          assert.throws(() => context.claim(peer, { key, owner: bad }), hasCode("LOCK_CONFIG"));
          for (const name of ["inspect", "forceRelease"] as const) {
            if (provider[name] === undefined) continue;
            const refusal = assert.rejects(async () => provider[name]?.(bad), hasCode("LOCK_CONFIG"));
            await context.within(context.slackMs, refusal, "a rejection without a request");
          }
        });
      }
    },
  },
];

/**
 * Holds all hostile keys at the same time, from several peers, each with a hostile string as its owner. If the backend
 * supports it, half of the holds are shared, because stores keep shared holds in a different structure.
 */
async function holdAll(context: TestContext): Promise<readonly Held[]> {
  const peers = await Promise.all(Array.from({ length: peerCount }, () => context.peer()));
  const keys = hostileTexts(context.key(), keyCount, context.harness.longestKey);
  const labels = hostileTexts(context.key(), keyCount);
  const shares = context.harness.guarantees.modes.includes("shared");
  const held: Held[] = [];
  const workers = peers.map(async (by, peerIndex) => {
    const other = peers[(peerIndex + 1) % peerCount] as Peer;
    for (let index = peerIndex; index < keys.length; index += peerCount) {
      const [key, owner] = [keys[index] as string, labels[(index + 61) % labels.length] as string];
      const mode = shares && index % 2 === 1 ? "shared" : "exclusive";
      await nameInFailure(key, async () => {
        const claim = context.claim(by, { key, owner, mode, join: false });
        // The bare strings are not unique, so other tests on the same store may hold them for this long.
        const { token } = await context.acquireWithin(claim, 10 * context.ttl + 10 * context.slackMs);
        held.push({ key, owner, mode, claim, token, by, other });
      });
    }
  });
  await Promise.all(workers);
  return held;
}

/** Runs `work` for each peer's holds sequentially, so that a peer needs few connections beyond those for its holds. */
async function forEachHold(held: readonly Held[], work: (entry: Held) => Promise<void>): Promise<void> {
  const workers = [...new Set(held.map(({ by }) => by))].map(async (by) => {
    for (const entry of held) {
      if (entry.by === by) await nameInFailure(entry.key, () => work(entry));
    }
  });
  await Promise.all(workers);
}

function names(status: LockStatus | undefined): unknown {
  return status && { ...status, holders: status.holders.map(({ owner, mode }) => ({ owner, mode })) };
}
