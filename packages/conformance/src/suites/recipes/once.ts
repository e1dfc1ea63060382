import assert from "node:assert/strict";
import type { Lock, Locks } from "@dlock/core";
import { once, type OnceOptions } from "@dlock/core/recipes";
import { hasCode } from "../../context/assertions.js";
import { withLease, withoutLease } from "../../context/exemptions.js";
import { spawn, type TestContext } from "../../context/context.js";
import type { ConformanceTest } from "../../context/conformance-test.js";
import { abortTime } from "../../context/observations.js";
import { now, sleep } from "../../time/clock.js";
import { handledLater } from "../../time/deadlines.js";

/** Tests of the `once` recipe. */
export const onlyOnce: readonly ConformanceTest[] = [
  {
    id: "once/one-a-tick",
    title:
      "only one caller runs in each tick, and no other runs before atLeast has passed, even if the task is instant",
    exempt: withoutLease,
    async run(context) {
      const key = context.key();
      const fleet = await Promise.all([0, 1, 2].map(async () => context.locks(await context.peer())));
      const atLeast = 1.3 * context.ttl;
      const since = now();
      const ran: number[] = [];
      const work = async (locks: Locks): Promise<void> => {
        for (; ran.length < 2; await sleep(10)) {
          await context.retryTransientErrors(() =>
            once(locks, key, tickOf(context.ttl, atLeast), () => ran.push(now() - since)),
          );
        }
      };
      await context.within(atLeast + 2 * context.slackMs, Promise.all(fleet.map(work)), "the next run");
      const next = ran[1] ?? 0;
      assert.ok(next >= atLeast - 1, `ran again after ${Math.round(next)} of ${atLeast} ms`);
    },
  },
  {
    id: "once/next-tick",
    title: "the next tick is not missed, even if the previous runner had a long ttl and closed its locks",
    exempt: withoutLease,
    async run(context) {
      const key = context.key();
      const [runner, other] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const options = tickOf(context.longTtlMs, 2 * context.ttl);
      const since = now();
      assert.ok(await context.retryTransientErrors(() => once(runner, key, options, () => {})));
      await context.within(
        2_000 + context.slackMs,
        runner.close({ grace: 60_000 }),
        "close, which has nothing to wait for",
      );
      await assertNextRunAt(context, other, key, since, options.atLeast);
    },
  },
  {
    id: "once/dead-runner",
    title: "a partitioned runner blocks other runners for at most its ttl, and its task is notified",
    exempt: withoutLease,
    needs: ["openLinked"],
    async run(context) {
      const key = context.key();
      const peer = await context.linkedPeer();
      const [runner, other] = [await context.locks(peer), await context.locks(await context.peer())];
      const { ttl } = context;
      let running = false;
      const task = ({ signal }: Lock): Promise<number> => {
        running = true;
        return abortTime(signal);
      };
      const work = handledLater(context.retryTransientErrors(() => once(runner, key, { ttl, atLeast: 0 }, task)));
      await context.until(() => running, 2 * context.slackMs, "the task");
      peer.link.freeze();
      const next = () => context.retryTransientErrors(() => once(other, key, { ttl, atLeast: 0 }, () => "it runs"));
      await context.until(async () => (await next()) !== undefined, ttl + context.slackMs, "the next run");
      await assert.rejects(
        context.within(context.slackMs, work, "the task of the partitioned runner"),
        hasCode("LOCK_LOST"),
      );
    },
  },
  {
    id: "once/in-process",
    title:
      "if holds are tied to their process, once resolves after the task and blocks other runners until its locks close",
    exempt: withLease,
    async run(context) {
      const key = context.key();
      const [runner, other] = [await context.locks(await context.peer()), await context.locks(await context.peer())];
      const run = (locks: Locks) =>
        context.retryTransientErrors(() => once(locks, key, { every: 600_000 }, () => "ran"));
      assert.deepEqual(await context.within(2_000 + context.slackMs, run(runner), "the task"), { result: "ran" });
      assert.equal(await run(other), undefined, "ran again in the same tick");
      await runner.close();
      await context.until(async () => (await run(other)) !== undefined, 2_000 + context.slackMs, "the next run");
    },
  },
  {
    id: "processes/once-exit",
    title: "a process exits immediately after once and close, and its lock expires at atLeast",
    exempt: withoutLease,
    needs: ["spawn"],
    async run(context) {
      const [runner, other] = [await spawn(context), await context.locks(await context.peer())];
      const key = context.key();
      const timeout = 2_000 + context.slackMs;
      const options = { ttl: context.longTtlMs, atLeast: 2 * timeout };
      const since = now();
      assert.equal(await runner.runOnce(key, options, "returns"), true);
      const next = handledLater(assertNextRunAt(context, other, key, since, options.atLeast));
      await context.within(timeout, runner.leave(), "the exit of a process that ran once");
      await next;
    },
  },
  {
    id: "processes/once-killed",
    title: "killing a process after its run, early or late in the tick, does not make others miss the next tick",
    exempt: withoutLease,
    needs: ["spawn"],
    async run(context) {
      // This ttl makes the fault detectable: if the lock were renewed until its end, it would stay taken for at least
      // half a ttl after the tick.
      const ttl = Math.max(context.ttl, 5 * context.slackMs);
      await Promise.all([
        assertNextRunAfterKill(context, tickOf(context.longTtlMs, 3 * context.ttl), 0),
        assertNextRunAfterKill(context, tickOf(ttl, 1.5 * ttl), 0.9),
      ]);
    },
  },
  {
    id: "processes/once-in-task",
    title: "a process that is killed during its task blocks other runners until atLeast, and no longer",
    exempt: withoutLease,
    needs: ["spawn"],
    async run(context) {
      // This ttl makes the fault detectable: if each renewal lasted for `atLeast`, the lock would stay taken for a
      // third of that after the tick.
      const ttl = Math.max(context.ttl, 2 * context.slackMs);
      const options = tickOf(ttl, 4 * ttl);
      await Promise.all([
        assertNextRunAfterKill(context, options, 0, "hangs"),
        assertNextRunAfterKill(context, options, 0.6, "hangs"),
      ]);
    },
  },
];

/**
 * Returns options with which the lock expires at `atLeast`. Without `every`, a runner that got the lock late would
 * assume an outage and keep the lock for seconds. A slow first connection is enough to trigger that.
 */
function tickOf(ttl: number, atLeast: number): OnceOptions & { readonly atLeast: number } {
  return { ttl, atLeast, every: Math.ceil(atLeast / 0.9) };
}

/**
 * Runs the task in a child process, and kills it after `fraction` of `atLeast`. Asserts that the next run starts when
 * `atLeast` has passed.
 */
async function assertNextRunAfterKill(
  context: TestContext,
  options: OnceOptions & { readonly atLeast: number },
  fraction: number,
  task: "returns" | "hangs" = "returns",
): Promise<void> {
  const [runner, other] = [await spawn(context), await context.locks(await context.peer())];
  const key = context.key();
  const since = now();
  assert.equal(await runner.runOnce(key, options, task), true);
  const next = handledLater(assertNextRunAt(context, other, key, since, options.atLeast));
  await sleep(since + fraction * options.atLeast - now());
  await runner.kill();
  await next;
}

/** Asserts that the next run of `once` starts when `atLeast` has passed, neither earlier nor much later. */
async function assertNextRunAt(
  context: TestContext,
  locks: Locks,
  key: string,
  since: number,
  atLeast: number,
): Promise<void> {
  // The previous run may have begun at any time up to now.
  const latest = atLeast + 2 * context.slackMs;
  const options = { ttl: context.ttl, atLeast: 0 };
  const next = () => context.retryTransientErrors(() => once(locks, key, options, () => now() - since));
  let ran: { readonly result: number } | undefined;
  const hasRun = async (): Promise<boolean> => {
    ran = await next();
    return ran !== undefined;
  };
  await context.until(hasRun, latest, "the next run");
  const after = ran?.result ?? 0;
  assert.ok(after >= atLeast - 1, `ran again after ${Math.round(after)} of ${atLeast} ms`);
}
