import type { Harness } from "@dlock/conformance";
import type { Claim, LeaseClaim } from "@dlock/core/adapter";
import { aliased, refused, wholeAndInParts } from "../model/aliases.js";
import { withTryAfter } from "../model/chains.js";
import { withReceivedTokens } from "../model/received-tokens.js";
import { modelHarness, orderedForShortWaits, type Client } from "../model/model-harness.js";
import { family } from "../model/model-provider.js";
import { behindNat } from "../model/nat.js";
import { HeartbeatClaim } from "../model/session-claim.js";
import { withTakeOver } from "../model/take-overs.js";
import { LetsNewcomersIn } from "./server/broken-queues.js";

/** Correct providers with the same guarantees as the broken ones. They pass every conformance test. */
export const correctProviders: Readonly<Record<string, () => Harness>> = {
  "uses leases": () => modelHarness({ guarantees: family }),
  "supports only exclusive locks": () => modelHarness(),
  "ties locks to a session": () =>
    modelHarness({ client: alive("session"), guarantees: { ...family, alive: "session" }, offers: ["downgrade"] }),
  "ties locks to a connection": () =>
    modelHarness({
      client: alive("connection"),
      guarantees: { ...family, alive: "connection" },
      offers: ["downgrade"],
    }),
  "polls without ordering waiters": () =>
    modelHarness({
      store: new LetsNewcomersIn(),
      client: () => (request, remote) => polled(remote(request)),
      guarantees: { ...family, waiting: "poll", order: "none" },
    }),
  "lets a claim take over a hold": () => withTakeOver(),
  "chains the attempts of a set": () => withTryAfter(),
  "sends a waiter its token": () => withReceivedTokens(),
  "orders only short waits": orderedForShortWaits,
  "has an alias for the same locks": () => {
    const harness = modelHarness();
    return { ...harness, aliases: [wholeAndInParts(harness.open)] };
  },
  "rejects an alias for the same locks": aliased("a prefix in the wrong place", refused),
  "replaces its pool after a dead connection": () => behindNat({ replyTimeoutMs: 3_000, closes: "all" }),
  "keeps locks across a failover": () => modelHarness({ guarantees: { failover: "keeps" } }),
};

function alive(by: "session" | "connection"): () => Client {
  return () => (request, remote) => new HeartbeatClaim(remote(request), request.ttl, by);
}

function polled(claim: Claim): LeaseClaim {
  return {
    tryAcquire: (deadline) => claim.tryAcquire(deadline),
    renew: async (ttl) => (await claim.renew?.(ttl)) ?? true,
    release: () => claim.release(),
  };
}
