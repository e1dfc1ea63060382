import { expect, onTestFinished, test, vi } from "vitest";
import { retryDelay } from "../../src/lock/retry-delay.js";

test("waiters retry one after another once a lease has expired, because those ahead may have died", () => {
  const refusal = { pttl: 1_000, polling: false, publishFailure: "", foreign: false, unconfirmed: false };
  const delays = [0, 1, 2, 3].map((rank) => retryDelay({ ...refusal, rank } as Parameters<typeof retryDelay>[0]));
  expect(delays).toEqual([1_001, 1_251, 1_501, 1_751]);
  // However many there are.
  expect(retryDelay({ ...refusal, rank: 1_000 } as Parameters<typeof retryDelay>[0])).toBeGreaterThanOrEqual(2_500);
});

let time = performance.now();

// Without a message, the delay lies between `least` and `most`, by chance.
test.each([
  ["the lock is free", { pttl: -2, rank: 3 }, 20, 40],
  ["it polls", { polling: true, rank: 4 }, 100, 200],
  ["it polls, far back in the queue", { polling: true, rank: 500 }, 1_000, 2_000],
  ["nobody notifies the first one", { publishFailure: "why", rank: 0 }, 20, 40],
  ["it has no place", { rank: -1, publishFailure: "why" }, 50, 100],
  ["it is the first behind another library", { foreign: true, rank: 0 }, 20, 40],
  ["it is the second behind another library", { foreign: true, rank: 1 }, 1_251, 1_251],
  ["a grant is not confirmed", { unconfirmed: true, rank: 3 }, 1_001, 1_001],
  ["it is far back in the queue", { rank: 500 }, 2_500, 5_000],
  ["the lease ends now", { pttl: 0, rank: 0 }, 1, 1],
  ["the lock has no end", { pttl: -1, rank: 0 }, 2_500, 5_000],
])("a claim retries in time when %s", (_, reported, min, max) => {
  const refusal = { pttl: 1_000, polling: false, publishFailure: "", foreign: false, unconfirmed: false, ...reported };
  const [random, clock] = [vi.spyOn(Math, "random"), vi.spyOn(performance, "now")];
  onTestFinished(() => void vi.restoreAllMocks());
  // Polls that others have planned are over by then.
  clock.mockReturnValue((time += 3_600_000));
  const delays = [0, 1].map((chance) => {
    random.mockReturnValue(chance);
    return retryDelay(refusal as Parameters<typeof retryDelay>[0]);
  });
  expect(delays.map(Math.round)).toEqual([min, max]);
});
