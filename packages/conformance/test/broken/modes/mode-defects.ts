import { modelHarness, type Model } from "../../model/model-harness.js";
import { family } from "../../model/model-provider.js";
import type { ModelStore } from "../../model/model-store.js";
import { withProvider } from "../../model/with-provider.js";
import type { Defect } from "../defect.js";
import { NeverShortensALease } from "../server/broken-holds.js";
import { pollsInSecret } from "../waiting/broken-waits.js";
import * as downgrades from "./broken-downgrades.js";
import * as readers from "./broken-shared.js";

const withFamily = (model: Model) => () => modelHarness({ ...model, guarantees: family });
const over = (store: () => ModelStore) => () => withFamily({ store: store() })();

/** Defects in how readers and writers share a lock. */
export const modeDefects: Readonly<Record<string, Defect>> = {
  "never shortens a lease, including those of readers and permits": {
    harness: over(() => new NeverShortensALease()),
    breaks: "expire/shared",
    also: { "permits and exclusive locks are also leases": ["expire/permit", "expire/ends", "once/next-tick"] },
  },
  "admits readers while a writer holds the lock": {
    harness: over(() => new readers.LetsReadersInBesideAWriter()),
    breaks: "shared/together",
    also: {
      "readers contend with a writer in these tests": [
        "shared/sections",
        "shared/renewed",
        "shared/enter-together",
        "shared/dead-waiter",
        "shared/downgrade",
        "shared/lost-downgrade",
        "shared/downgrade-section",
      ],
    },
  },
  "releases all readers when one reader releases": {
    harness: over(() => new readers.EndsAllReadersAtOnce()),
    breaks: "shared/own-release",
    also: {
      "one of several readers releases in these tests": [
        "shared/together",
        "shared/dead-reader",
        "shared/enter-together",
        "shared/leaver",
        "shared/stream",
        "shared/downgrade",
      ],
    },
  },
  "decrements its reader count again on a repeated release": {
    harness: over(() => new readers.CountsReaders()),
    breaks: "shared/own-release",
  },
  "expires all readers together with the longest lease": {
    harness: over(() => new readers.ReadersShareOneExpiry("longest")),
    breaks: "shared/dead-reader",
    also: { "the readers share one expiry regardless of which acquired first": ["shared/outlived", "shared/expiry"] },
  },
  "expires all readers together with the most recent lease": {
    harness: over(() => new readers.ReadersShareOneExpiry("latest")),
    breaks: "shared/outlived",
    also: {
      "the readers share one expiry regardless of which acquired first": ["shared/dead-reader", "shared/expiry"],
    },
  },
  "renews all readers when one reader renews": {
    harness: over(() => new readers.RenewsAllReaders()),
    breaks: "shared/outlived",
  },
  "does not restart a reader's lease on renewal": {
    harness: over(() => new readers.RenewsNoReader()),
    breaks: "shared/renewed",
    also: {
      "readers expire although they renew": ["shared/push"],
      "expireIn cannot extend a reader's lease": ["expire/shared"],
    },
  },
  "expires readers' leases early": {
    harness: over(() => new readers.EndsReadersEarly()),
    breaks: "shared/dead-reader",
    also: { "renewed leases also expire early": ["shared/renewed"] },
    sometimes: { "the lease may expire before it is renewed": ["expire/shared"] },
  },
  "does not wake waiters when the last reader's lease expires": {
    harness: over(() => new readers.SkipsWakeUpOnReaderExpiry()),
    breaks: "shared/expiry",
    also: { "a reader's lease can also expire through expireIn": ["expire/shared"] },
    sometimes: {
      "the waiter's last attempt may come just before the lease expires": ["shared/dead-reader", "shared/renewed"],
    },
  },
  "does not wake waiters when the last reader releases": {
    harness: over(() => new readers.SkipsWakeUpAfterLastReader()),
    breaks: "shared/wakes-writer",
    also: { "a writer waits for readers in these tests": ["shared/upgrade", "shared/stream"] },
    sometimes: {
      "the test passes if the writer starts waiting after the last reader has released": ["shared/enter-together"],
    },
  },
  "increments the fencing token only for writers": {
    harness: over(() => new readers.CountsOnlyWriters()),
    breaks: "shared/tokens",
  },
  "lets readers overtake a waiting writer": {
    harness: over(() => new readers.LetsReadersOvertake()),
    breaks: "shared/writer-first",
    also: {
      "readers arrive after a waiting writer in these tests": [
        "shared/enter-together",
        "shared/leaver",
        "shared/stream",
      ],
    },
  },
  "admits queued readers one at a time": {
    harness: over(() => new readers.AdmitsOneReaderAtATime()),
    breaks: "shared/enter-together",
    sometimes: { "a crashed first reader blocks the others until its queue entry expires": ["shared/dead-waiter"] },
  },
  "keeps the queue entry of a writer that stopped waiting": {
    harness: over(() => new readers.KeepsStaleWriterEntries()),
    breaks: "shared/leaver",
    also: { "inspect shows the stale queue entry": ["shared/inspect"] },
  },
  "waits for queued readers that have crashed": {
    harness: over(() => new readers.WaitsForDeadReaders()),
    breaks: "shared/dead-waiter",
  },
  "does not wake waiters after a downgrade": {
    harness: over(() => new downgrades.SkipsWakeUpOnDowngrade()),
    breaks: "shared/downgrade",
  },
  "downgrades by releasing and reacquiring the lock": {
    harness: over(() => new downgrades.DowngradesInTwoSteps()),
    breaks: "shared/downgrade-gap",
    also: { "the claim holds no lock between the two steps": ["shared/downgrade"] },
  },
  "admits a writer while a downgraded lock is held": {
    harness: over(() => new downgrades.ForgetsDowngraded()),
    breaks: "shared/downgrade",
    also: { "the writer is admitted whenever it tries to acquire": ["shared/downgrade-gap"] },
  },
  "loses the owner in a downgrade": {
    harness: over(() => new downgrades.LosesOwnerOnDowngrade()),
    breaks: "shared/downgrade-owner",
  },
  "downgrades without checking the owner": {
    harness: over(() => new downgrades.DowngradesWithoutOwnerCheck()),
    breaks: "shared/lost-downgrade",
  },
  "force-releases only one of several readers": {
    harness: over(() => new readers.ForcesOneReaderOut()),
    breaks: "shared/force-release",
  },
  "reports only one of several readers": {
    harness: () =>
      withProvider(
        (provider) => ({
          ...provider,
          inspect: async (key) => {
            const { holders = [], waiters = [] } = (await provider.inspect?.(key)) ?? {};
            return { key, holders: holders.slice(0, 1), waiters };
          },
        }),
        { guarantees: family },
      ),
    breaks: "shared/inspect",
  },
  "declares push notifications but polls for shared locks and permits": {
    harness: withFamily({ client: pollsInSecret }),
    breaks: "shared/push",
    also: { "it polls for every kind of lock": ["semaphore/push", "wake-ups/push"] },
  },
};
