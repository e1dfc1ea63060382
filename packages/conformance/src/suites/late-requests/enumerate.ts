import assert from "node:assert/strict";
import { nameInFailure } from "../../context/assertions.js";
import type { TestContext } from "../../context/context.js";
import { isTimingFailure } from "../../time/timing-error.js";
import { type Delay, play, type Story } from "./play.js";
import { longTtlMs } from "./steps.js";

/** A run mostly waits, but each has its own connections. */
const maxConcurrentRuns = 10;
/** A waiter may poll hundreds of times. Of a longer step, only this many requests at each end are held back. */
const maxRequestsPerEnd = 8;

/** Runs the story once to count its requests, and then once for each request that could arrive late. */
export async function holdBackEachRequest(context: TestContext, title: string, story: Story): Promise<void> {
  const rival = await context.locks(await context.peer(), { ttl: longTtlMs });
  const { requestCounts } = await play(context.harness, rival, story);
  const delays = delaysOf(requestCounts);
  let lateRequests = 0;
  const undelivered: Delay[] = [];
  // The workers share one iterator, which also stops the others when one fails.
  const work = async (): Promise<void> => {
    for (const delay of delays) {
      await nameInFailure(describe(story, delay), async () => {
        const { wasHeldBack, wasCutOff } = await play(context.harness, rival, story, delay);
        if (wasHeldBack) lateRequests += 1;
        if (wasCutOff) undelivered.push(delay);
      });
    }
  };
  const results = await Promise.allSettled(Array.from({ length: maxConcurrentRuns }, work));
  const errors = results.flatMap((result): unknown[] => (result.status === "rejected" ? [result.reason] : []));
  if (errors.length > 0) throw errors.find((error) => !isTimingFailure(error)) ?? errors[0];
  assert.ok(lateRequests > 0, "no request was held back, so the client does not use the link");
  if (context.harness.lateRequests?.guardedByClose !== true) warnOfUndelivered(context, title, story, undelivered);
}

function warnOfUndelivered(
  { harness }: TestContext,
  title: string,
  { steps }: Story,
  undelivered: readonly Delay[],
): void {
  if (undelivered.length === 0) return;
  const requests = undelivered.map(({ step, request }) => `request ${request + 1} of "${steps[step]?.name}"`);
  process.emitWarning(
    `The test "${title}" could not deliver ${[...new Set(requests)].join(", ")} to ${harness.name}, because the server ` +
      "had closed the connection. It has not shown that they are harmless. Turn off the server's idle timeout, or set " +
      "lateRequests.guardedByClose if the adapter relies on that close.",
    { type: "ConformanceWarning", code: "REQUEST_NOT_DELIVERED" },
  );
}

/** A request arrives after the last step. With `DLOCK_TEST_ALL`, further runs deliver it after each earlier step. */
function* delaysOf(requestCounts: readonly number[]): Generator<Delay> {
  const lastStep = requestCounts.length - 1;
  for (const [step, count] of requestCounts.entries()) {
    const firstArrival = process.env["DLOCK_TEST_ALL"] ? step : lastStep;
    for (let request = 0; request < count; request++) {
      if (request >= maxRequestsPerEnd && request < count - maxRequestsPerEnd) continue;
      for (let untilStep = firstArrival; untilStep <= lastStep; untilStep++) yield { step, request, untilStep };
    }
  }
}

function describe({ steps }: Story, { step, request, untilStep }: Delay): string {
  return `request ${request + 1} of step ${step + 1} (${steps[step]?.name}) arrived after step ${untilStep + 1}`;
}
