import { expect, test } from "vitest";
import { pollDelay, type QueuePosition } from "../../src/lock/queue/poll-delay.js";

const first: QueuePosition = { ahead: 0, isHeld: true, unchangedMs: 0, turnMs: 10 };

test.each<[string, Partial<QueuePosition>, number]>([
  ["the first entry, at the start of a hold", {}, 1],
  ["the first entry, later in a hold", { unchangedMs: 80 }, 10],
  ["the first entry, in a long hold", { unchangedMs: 5_000 }, 100],
  ["the second entry", { ahead: 1 }, 5],
  ["an entry further back", { ahead: 10 }, 70],
  ["an entry further back in a very fast queue", { ahead: 2, turnMs: 0.1 }, 1],
  ["an entry further back in a slow queue", { ahead: 10, turnMs: 1_000 }, 200],
  ["an entry behind a holder in its process", { ahead: 3, localHoldDelayMs: 250 }, 250],
  ["a standby", { unchangedMs: 60_000 }, 1_000],
  ["a standby behind a holder in its process", { unchangedMs: 60_000, localHoldDelayMs: 250 }, 1_000],
  ["an entry that has long seen the lease free", { ahead: 1, isHeld: false, unchangedMs: 60_000 }, 5],
])("%s, with %j, polls after %i ms", (_, position, delayMs) => {
  expect(pollDelay({ ...first, ...position })).toBeCloseTo(delayMs);
});
