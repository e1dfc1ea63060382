import { modelHarness, type Client } from "../../model/model-harness.js";
import { ModelStore } from "../../model/model-store.js";
import type { Defect } from "../defect.js";
import { NeverLengthensALease, NeverShortensALease } from "../server/broken-holds.js";
import * as broken from "./broken-compositions.js";

const over = (Server: new () => ModelStore) => () => modelHarness({ store: new Server() });
const behind = (client: () => Client) => () => modelHarness({ client });

/** Defects that only show when something is built from locks. */
export const compositionDefects: Readonly<Record<string, Defect>> = {
  "always renews with the initial ttl": {
    harness: over(broken.RenewsForTheFirstTtl),
    breaks: "reentry/one-hold",
    also: { "also where that is the last renewal": ["expire/ends", "once/next-tick"] },
  },
  "reuses a cached fencing token when a process reacquires a key": {
    harness: behind(broken.remembersTokens),
    breaks: "reentry/left-running",
    also: {
      "whenever a process has a lock again": [
        "tokens/release",
        "tokens/lost-reply",
        "server/restart-token",
        "server/empty-restart-token",
        "many-keys/lost",
      ],
    },
  },
  "needs a connection for each held lock and has only two": {
    harness: behind(broken.runsOutOfConnections),
    breaks: "many-keys/any-order",
    also: {
      "they hold more than two as well": [
        "many-keys/none",
        "cleanup/dead-residue",
        "input/keys",
        "input/list",
        "text/held-at-once",
        "text/shown",
        "text/prefixes",
      ],
    },
    sometimes: { "unless it gives them up one after the other": ["cleanup/residue"] },
  },
  "blocks renewals while another claim of the process waits": {
    harness: behind(broken.renewsAfterItsWaits),
    breaks: "many-keys/kept",
  },
  "sends only the last of several concurrent releases": {
    harness: behind(broken.releasesTheLatest),
    breaks: "many-keys/none",
    also: { "they give up several at once as well": ["many-keys/any-order"] },
    sometimes: {
      "several processes release side by side": ["text/held-at-once", "text/shown", "text/prefixes"],
      "the timers of two sections fire in one turn of the event loop": ["striped/side-by-side"],
    },
  },
  "truncates keys at a #": {
    harness: over(broken.TakesKeysForUrls),
    breaks: "striped/side-by-side",
    also: { "they have a # in more than one key": ["text/held-at-once", "text/shown"] },
  },
  "never shortens a lease": {
    harness: over(NeverShortensALease),
    breaks: "once/next-tick",
    also: { "it is the same without the recipe": ["expire/ends"] },
  },
  "never lengthens a lease": {
    harness: over(NeverLengthensALease),
    breaks: "expire/ends",
    also: { "a section may ask for more": ["reentry/one-hold"] },
  },
  "renews a lease at most twelve times": {
    harness: over(broken.CapsRenewals),
    breaks: "leader/terms",
  },
  "adds the ttl to the remaining time on renewal": {
    harness: over(broken.AddsToTheTimeLeft),
    breaks: "leader/vanished",
    also: { "also when it is left to time": ["expire/ends", "once/next-tick"] },
    sometimes: { "half a ttl is about what the test allows": ["leases/renewed"] },
  },
  "keeps reporting the label of a key's first owner": {
    harness: over(broken.ShowsTheFirstLabel),
    breaks: "leader/seen",
    also: { "a bare key had another label before": ["text/shown"] },
  },
  "checks and acquires the lock in two non-atomic steps for claims that do not wait": {
    harness: () => {
      const store = new ModelStore();
      return modelHarness({ store, client: broken.triesInTwoSteps(store) });
    },
    breaks: "once/one-a-tick",
    also: { "who looks for a free stripe does not wait either": ["striped/side-by-side"] },
  },
  "expires a crashed holder's lease only for queued claims": {
    harness: over(broken.BuriesTheDeadForThoseWhoWait),
    breaks: "once/dead-runner",
    also: { "who left the lock to time need not live": ["once/next-tick"] },
  },
};
