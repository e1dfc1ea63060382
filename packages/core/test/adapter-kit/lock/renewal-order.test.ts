import { LockBackendError } from "@dlock/core";
import { ClaimSteps, delay, monotonicNow } from "@dlock/core/adapter";
import { expect, test } from "vitest";
import { useVirtualTime } from "../../support.js";

useVirtualTime();

function setUp() {
  const steps = new ClaimSteps("the test");
  const startedAt = monotonicNow();
  const sent: { ttl: number; afterMs: number; mayShorten: boolean }[] = [];
  const gaps: number[][] = [];
  /** The server's reply takes 100 ms. */
  const renew = (ttl: number, reply: boolean | "longer" | "skipped" | Error = true) =>
    steps.renew(ttl, {
      firstTtl: 30_000,
      timeoutMs: () => ttl,
      async send({ mayShorten, gap }) {
        gaps.push(gap.from < gap.to ? [gap.from, gap.to].map((time) => Math.round(time - startedAt)) : []);
        sent.push({ ttl, afterMs: Math.round(monotonicNow() - startedAt), mayShorten });
        await delay(100, { background: false });
        if (reply instanceof Error) throw reply;
        return reply;
      },
    });
  return { renew, sent, gaps };
}

test.each([
  ["is confirmed", true, 100],
  ["fails without effect", new LockBackendError("down", { noEffect: true }), 100],
  ["has passed its deadline", new LockBackendError("cut"), 10_250],
])("a longer renewal waits until a shortening %s", async (_, reply, afterMs) => {
  const { renew, sent } = setUp();
  await Promise.allSettled([renew(20_000, reply), renew(60_000)]);
  expect(sent).toEqual([
    { ttl: 20_000, afterMs: 0, mayShorten: true },
    { ttl: 60_000, afterMs, mayShorten: false },
  ]);
});

test("the reply to one shortening does not end the wait for another with the same ttl", async () => {
  const { renew, sent } = setUp();
  await Promise.allSettled([renew(20_000, new LockBackendError("cut")), renew(20_000)]);
  await renew(60_000);
  expect(sent.map(({ afterMs }) => afterMs)).toEqual([0, 0, 10_250]);
});

test("a renewal that an extension has overtaken does not go on to shorten the lease", async () => {
  const { renew, sent } = setUp();
  const results = await Promise.allSettled([renew(30_000, "longer"), renew(60_000)]);
  expect(results).toMatchObject([{ reason: { noEffect: true } }, { value: true }]);
  expect(sent).toMatchObject([{ afterMs: 0 }, { afterMs: 0 }]);
});

test("a renewal that is superseded while it waits is never sent", async () => {
  const { renew, sent } = setUp();
  await Promise.allSettled([renew(1_000), renew(60_000), renew(500)]);
  expect(sent.map(({ ttl }) => ttl)).toEqual([1_000, 500]);
});

test("a renewal that the server keeps skipping rejects instead of reporting a loss", async () => {
  await expect(setUp().renew(30_000, "skipped")).rejects.toMatchObject({ retryable: true, noEffect: true });
});

test("the gap leaves out every expiry that an unanswered renewal can cause", async () => {
  const { renew, gaps } = setUp();
  for (const ttl of [30_000, 100_000, 100_000]) await renew(ttl, new LockBackendError("cut")).catch(() => {});
  await renew(30_000);
  await renew(100_000);
  expect(gaps).toEqual([[], [60_250, 99_098], [60_250, 99_098], [], [30_650, 99_398]]);
});

test("a skipped renewal is repeated without a gap", async () => {
  const { renew, gaps } = setUp();
  await renew(100_000, "skipped").catch(() => {});
  expect(gaps).toEqual([[30_250, 98_998], [], []]);
});
