import { backlogOfProcess } from "../engine/admission/backlog.js";
import { observeWarning, type ObservingListeners } from "../api/emitter.js";
import { HeldLocks } from "./held-locks.js";
import { type Attributes, errorType, type MeterLike } from "./open-telemetry.js";
import type { KeyPatterns } from "./key-patterns.js";

/** Histogram boundaries in seconds. OpenTelemetry's default buckets assume milliseconds. */
const buckets = [0.001, 0.005, 0.02, 0.1, 0.5, 2, 10, 60, 600];
const outcomes = ["ran", "skipped", "failed"] as const;

/** Returns listeners that record lock events in counters and histograms. */
export function metricListeners(meter: MeterLike, patterns: KeyPatterns): ObservingListeners {
  const counter = (name: string, description: string) => meter.createCounter(name, { description });
  const histogram = (name: string, description: string) =>
    meter.createHistogram(name, { description, unit: "s", advice: { explicitBucketBoundaries: buckets } });
  const waits = histogram("dlock.wait.duration", "Time until a call got its lock");
  const holds = histogram("dlock.hold.duration", "Time for which a lock was held");
  const contended = counter("dlock.contended", "Calls that found their lock taken");
  const abandoned = counter("dlock.abandoned", "Calls that ended with an error and without the lock");
  const lost = counter("dlock.lost", "Locks that were lost before they were released");
  const failures = counter("dlock.backend.failures", "Requests to the backend that failed");
  const ticks = counter("dlock.job.ticks", "Calls of once, by their outcome");
  const warnings = counter("dlock.warnings", "Warnings, by their code and severity");
  const held = HeldLocks.of(meter);
  const nextDue = meter.createGauge("dlock.job.next_due", {
    description: "Unix time one period after the last run that this process finished",
    unit: "s",
  });
  const lastSuccess = meter.createGauge("dlock.job.last_success", {
    description: "Unix time at which this process last ran a job to its end",
    unit: "s",
  });
  meter
    .createObservableGauge?.("dlock.backlog", { description: "Requests of this process that wait to be sent" })
    .addCallback((result) => result.observe(backlogOfProcess()));
  const attributesOf = (key: string): Attributes => ({ "dlock.pattern": patterns.of(key) });

  // Initialize the counters to 0, because Prometheus does not see the first increase of a series that did not exist
  // before.
  for (const request of ["acquire", "renew", "release"]) failures.add(0, { "dlock.request": request });
  for (const pattern of patterns.configured) {
    for (const outcome of outcomes) ticks.add(0, { "dlock.pattern": pattern, "dlock.outcome": outcome });
  }
  return {
    acquired(hold) {
      const pattern = patterns.of(hold.key);
      const attributes = { "dlock.pattern": pattern };
      held.add(pattern, hold);
      waits.record(hold.waited / 1_000, attributes);
      lost.add(0, attributes);
    },
    contended: ({ key }) => contended.add(1, attributesOf(key)),
    abandoned: ({ key, reason }) => abandoned.add(1, { ...attributesOf(key), "error.type": errorType(reason) }),
    released: ({ key, heldFor }) => holds.record(heldFor / 1_000, attributesOf(key)),
    releaseFailed({ key, heldFor }) {
      holds.record(heldFor / 1_000, attributesOf(key));
      failures.add(1, { "dlock.request": "release" });
    },
    lost({ key, heldFor }) {
      holds.record(heldFor / 1_000, attributesOf(key));
      lost.add(1, attributesOf(key));
    },
    backendFailed: () => failures.add(1, { "dlock.request": "acquire" }),
    renewFailed: () => failures.add(1, { "dlock.request": "renew" }),
    tickEnded({ key, outcome, period }) {
      for (const candidate of outcomes) {
        ticks.add(candidate === outcome ? 1 : 0, { ...attributesOf(key), "dlock.outcome": candidate });
      }
      if (outcome === "ran") lastSuccess.record(Date.now() / 1_000, attributesOf(key));
      if (period !== undefined) nextDue.record((Date.now() + period) / 1_000, attributesOf(key));
    },
    [observeWarning]: ({ code, severity = "info" }) =>
      warnings.add(1, { "dlock.code": code, "dlock.severity": severity }),
  };
}
