import { modelHarness, type Client, type Model } from "../../model/model-harness.js";
import type { Defect } from "../defect.js";
import * as sessions from "./broken-sessions.js";

const asSession =
  (client: () => Client, offers: Model["offers"] = ["downgrade"]) =>
  () =>
    modelHarness({ client, guarantees: { alive: "session" }, offers });

export const sessionDefects: Readonly<Record<string, Defect>> = {
  "assumes that its session never expires": {
    harness: asSession(sessions.trustsItsSession),
    breaks: "loss/told-first",
    also: {
      "the end of a hold is nowhere noticed": [
        "loss/cut",
        "renewal/together",
        "loss/forced",
        "loss/stalled-loop",
        "ownership/no-revival",
        "ownership/stale-renew",
        "server/empty-restart",
        "faults/lost-release",
        "many-keys/lost",
        "leader/vanished",
      ],
      "it promises more than the server keeps": [
        "leases/full",
        "leases/renewed",
        "leases/asked-again",
        "leases/own-ttl",
        "loss/slow-answer",
      ],
    },
  },
  "declares session-based locks but returns lease claims": {
    harness: () => modelHarness({ guarantees: { alive: "session" } }),
    breaks: "once/in-process",
    also: {
      "its claims know better": ["guarantees/declared", "expire/refused"],
      "nor does a process keep them": ["guarantees/alive-session"],
    },
  },
  "presents a lease as a session and sends no heartbeats": {
    harness: asSession(sessions.neverBeats, []),
    breaks: "guarantees/alive-session",
    also: {
      "nothing keeps the hold alive": [
        "renewal/keeps",
        "renewal/together",
        "renewal/passing-trouble",
        "renewal/brief-cut",
        "renewal/lost-answers",
        "renewal/late-answer",
        "wake-ups/push",
        "reentry/one-hold",
        "many-keys/kept",
        "leader/terms",
      ],
      "and nobody is told when it ends": ["ownership/no-revival", "ownership/stale-renew"],
    },
  },
  "measures its session's validity from the reply instead of the request": {
    harness: asSession(sessions.countsFromTheAnswer),
    breaks: "loss/slow-answer",
  },
};
