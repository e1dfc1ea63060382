import { modelHarness, type Client } from "../../model/model-harness.js";
import type { Defect } from "../defect.js";
import * as waits from "./broken-waits.js";

const behind = (client: () => Client) => () => modelHarness({ client });

export const waitDefects: Readonly<Record<string, Defect>> = {
  "assumes that a woken waiter holds the lock": {
    harness: behind(waits.trustsItsWaking),
    breaks: "exclusion/late-waker",
  },
  "misses a wake-up that was sent before it subscribed": {
    harness: behind(waits.subscribesTooLate),
    breaks: "wake-ups/came-before",
    also: { "a release meets a waiter that is about to listen, in one round or another": ["wake-ups/none-lost"] },
    sometimes: {
      "the same, where there is one round": ["cleanup/close", "order/processes", "reentry/left-running"],
      "many wait, and each for too long": ["waiting/everybody-served", "striped/side-by-side"],
    },
  },
  "keeps waiting after an abort": {
    harness: behind(waits.waitsRegardless),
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
      "it is the same when the turn comes meanwhile, and when the server was away": [
        "faults/missed-turn",
        "server/restart-waiter",
        "server/empty-restart",
      ],
      "nobody asks while it is broken": ["faults/broken-wait"],
    },
  },
  "does not check for missed wake-ups after reconnecting": {
    harness: behind(waits.missesTheGap),
    breaks: "faults/missed-turn",
    also: {
      "it is the same when the server was away": ["server/restart-waiter", "server/empty-restart"],
      "nobody asks while it is broken": ["faults/broken-wait"],
    },
  },
};
