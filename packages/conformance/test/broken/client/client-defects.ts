import type { LockProvider, LockStatus } from "@dlock/core";
import { modelHarness, type Client } from "../../model/model-harness.js";
import { ModelStore } from "../../model/model-store.js";
import { withProvider } from "../../model/with-provider.js";
import type { Defect } from "../defect.js";
import { RunsLateAttempts } from "../server/broken-holds.js";
import * as claims from "./broken-claims.js";
import * as steps from "./broken-steps.js";

const behind = (client: () => Client) => () => modelHarness({ client });

function relabelled(status: LockStatus | undefined, key: string): LockStatus {
  return {
    key,
    holders: [],
    waiters: [],
    ...status,
    ...(status && { holders: status.holders.map((holder) => ({ ...holder, owner: "secret" })) }),
  };
}

function closesOnce(provider: LockProvider): () => Promise<void> {
  let closed = false;
  return async () => {
    if (closed) throw new Error("it is closed");
    closed = true;
    await provider.close?.();
  };
}

export const clientDefects: Readonly<Record<string, Defect>> = {
  "checks and acquires the lock in two non-atomic steps": {
    harness: () => {
      const store = new ModelStore();
      return modelHarness({ store, client: steps.checksThenAcquires(store) });
    },
    breaks: "exclusion/crowd",
    also: {
      "many claims try to acquire concurrently": [
        "exclusion/first-use",
        "exclusion/sections",
        "many-keys/any-order",
        "striped/side-by-side",
        "once/one-a-tick",
      ],
    },
  },
  "checks the owner and renews in two non-atomic steps": {
    harness: () => {
      const store = new ModelStore();
      return modelHarness({ store, client: steps.checksThenRenews(store) });
    },
    breaks: "renewal/in-flight",
  },
  "reuses the reply to one renewal for all concurrent renewals": {
    harness: behind(claims.sharesRenewals),
    breaks: "renewal/together",
    sometimes: { "a partitioned leader's renewal result may be reused for other claims": ["leader/vanished"] },
  },
  "times out a renewal after a third of the ttl": {
    harness: behind(claims.forgetsLateRenewals),
    breaks: "faults/slow-renewal",
    also: { "no renewal succeeds on a slow link": ["renewal/late-answer"] },
  },
  "expires leases by the client's wall clock": {
    harness: () => {
      const store = new ModelStore();
      return modelHarness({ store, client: steps.trustsItsClock(store) });
    },
    breaks: "faults/client-clock",
    sometimes: { "the clock may be changed while other tests run": ["server/restart"] },
  },
  "releases all locks of the process when one is released": {
    harness: behind(claims.releasesAllOfItsProcess),
    breaks: "exclusion/independent-keys",
    also: {
      "each stripe is a separate key": ["striped/side-by-side"],
      "these tests hold many keys in one process": [
        "renewal/together",
        "text/held-at-once",
        "text/shown",
        "text/prefixes",
      ],
    },
  },
  "returns a cached token without checking that the lock is still held": {
    harness: behind(claims.remembersItsHold),
    breaks: "exclusion/remembered-hold",
    also: { "a cached result sends no request, so the lease is not restarted": ["leases/asked-again"] },
  },
  "retries under a new owner ID after a lost reply": {
    harness: behind(claims.forgetsUnansweredAttempts),
    breaks: "tokens/lost-reply",
  },
  "uses one owner ID for all claims of a process": {
    harness: behind(claims.ownsPerProcess),
    breaks: "exclusion/one-holder",
    also: {
      "a second caller in the process enters instead of waiting": ["wanted/signal"],
      "contending claims of one process are treated as a single claim": [
        "exclusion/crowd",
        "exclusion/first-use",
        "exclusion/sections",
        "ownership/stranger",
        "ownership/stale-release",
        "ownership/release-twice",
        "order/first-come",
        "order/place-kept",
        "order/leaver",
        "loss/told-first",
        "striped/side-by-side",
        "once/one-a-tick",
      ],
    },
  },
  "does not undo an acquisition that succeeds after the release": {
    harness: behind(claims.releasesOnlyWhatItKnows),
    breaks: "ownership/release-in-flight",
    also: { "a slow link causes the same race condition": ["faults/slow-attempt"] },
  },
  "ignores the deadline of an attempt": {
    harness: behind(claims.waitsForRepliesForever),
    breaks: "faults/late-attempt",
    also: { "an attempt whose reply is lost hangs forever": ["tokens/lost-reply"] },
  },
  "treats an acquisition error as contention": {
    harness: behind(claims.takesErrorsForRefusals),
    breaks: "faults/silent-backend",
    also: {
      "core takes the refusal for a reply from the backend": [
        "faults/late-attempt",
        "faults/late-call",
        "faults/broken-wait",
        "tokens/lost-reply",
      ],
    },
    sometimes: { "the test passes if core times out first": ["server/pause"] },
  },
  "treats a renewal error as a lost lock": {
    harness: behind(claims.takesErrorsForLoss),
    breaks: "renewal/brief-cut",
    also: { "a lost reply eventually becomes a renewal error": ["renewal/lost-answers"] },
  },
  "treats a renewal error as success": {
    harness: behind(claims.takesErrorsForRenewal),
    breaks: "loss/cut",
  },
  "tries to acquire the lock as soon as a claim is created": {
    harness: behind(claims.acquiresOnCreation),
    breaks: "input/claim-does-nothing",
    also: {
      "an unused claim acquires the lock": ["cleanup/residue"],
      "an extra attempt with a distant deadline is in flight": ["faults/late-attempt"],
    },
  },
  "silently grants shared requests as exclusive locks": {
    harness: behind(claims.servesAnyMode),
    breaks: "input/shared-refused",
    also: { "it also grants semaphore requests as exclusive locks": ["input/limit-refused"] },
  },
  "fails when several claims use a new key concurrently": {
    harness: behind(steps.failsAtFirstUse()),
    breaks: "exclusion/first-use",
    also: {
      "these tests start with many claims contending for a new key": [
        "exclusion/crowd",
        "exclusion/sections",
        "many-keys/any-order",
        "striped/side-by-side",
        "once/one-a-tick",
      ],
    },
  },
  "executes attempts after their deadline under an owner ID that it never releases": {
    harness: () => modelHarness({ store: new RunsLateAttempts(), client: claims.leavesUnansweredAttempts }),
    breaks: "faults/late-call",
    also: {
      "it combines two defects: late attempts and a new owner ID for each retry": [
        "faults/late-attempt",
        "tokens/lost-reply",
      ],
      "the call that got no reply blocks the next call": ["faults/silent-backend", "server/pause"],
    },
  },
  "reports a claim's secret instead of its owner label": {
    harness: () =>
      withProvider((provider) => ({
        ...provider,
        inspect: async (key) => relabelled(await provider.inspect?.(key), key),
      })),
    breaks: "input/inspect",
    also: {
      "the owner of a note says what its holder waits for": ["deadlocks/cycle"],
      "leader observers also see the secret": ["leader/seen"],
      "unusual labels are also replaced by the secret": ["text/shown"],
    },
  },
  "treats a question mark in a pattern as a wildcard": {
    harness: () =>
      withProvider((provider) => ({
        ...provider,
        async *list(pattern: string) {
          yield* provider.list?.(pattern.replaceAll("?", "*")) ?? [];
        },
      })),
    breaks: "input/list",
  },
  "fails when it is closed twice": {
    harness: () => withProvider((provider) => ({ ...provider, close: closesOnce(provider) })),
    breaks: "cleanup/close-twice",
  },
  "declares weaker guarantees than its harness": {
    harness: () => {
      const harness = modelHarness();
      return { ...harness, guarantees: { ...harness.guarantees, exclusion: "consensus" } };
    },
    breaks: "guarantees/declared",
  },
};
