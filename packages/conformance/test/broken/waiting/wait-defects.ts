import { modelHarness, type Client } from "../../model/model-harness.js";
import { withProvider } from "../../model/with-provider.js";
import type { Defect } from "../defect.js";
import * as waits from "./broken-waits.js";

const behind = (client: () => Client) => () => modelHarness({ client });

export const waitDefects: Readonly<Record<string, Defect>> = {
  "assumes that a woken waiter holds the lock": {
    harness: behind(waits.treatsWakeUpAsGrant),
    breaks: "exclusion/late-waker",
  },
  "misses a wake-up that was sent before it subscribed": {
    harness: behind(waits.subscribesTooLate),
    breaks: "wake-ups/came-before",
    also: { "in at least one round, a release happens just before the waiter subscribes": ["wake-ups/none-lost"] },
    sometimes: {
      "these tests have only one round in which to hit the race condition": [
        "cleanup/close",
        "order/processes",
        "reentry/left-running",
      ],
      "the delays of many waiters can add up": ["waiting/everybody-served", "striped/side-by-side"],
    },
  },
  "omits the waiters when a holder asks for them": {
    harness: () =>
      withProvider((provider) => ({
        ...provider,
        async inspect(key, options) {
          const status = await provider.inspect!(key, options);
          return options?.requireWaiters ? { ...status, waiters: [] } : status;
        },
      })),
    breaks: "wanted/signal",
  },
  "keeps waiting after an abort": {
    harness: behind(waits.ignoresAbort),
    breaks: "wake-ups/abort",
  },
  "leaks its abort listener": {
    harness: behind(waits.leavesListeners),
    breaks: "wake-ups/abort",
  },
  "declares push notifications but polls": {
    harness: behind(waits.pollsInSecret),
    breaks: "wake-ups/push",
  },
  "does not resubscribe after a disconnect": {
    harness: behind(waits.subscribesOnce),
    breaks: "faults/ridden-out",
    also: {
      "it also misses a turn that comes while it is disconnected, or after a server restart": [
        "faults/missed-turn",
        "server/restart-waiter",
        "server/empty-restart",
      ],
      "the waiter makes no attempt while the connection is broken": ["faults/broken-wait"],
    },
  },
  "does not check for missed wake-ups after reconnecting": {
    harness: behind(waits.missesTheGap),
    breaks: "faults/missed-turn",
    also: {
      "a server restart also disconnects the waiter": ["server/restart-waiter", "server/empty-restart"],
      "the waiter makes no attempt while the connection is broken": ["faults/broken-wait"],
    },
  },
};
