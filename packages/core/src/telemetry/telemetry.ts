import type { CallInfo, LockEventName, LockListener, LockListeners } from "../api/events.js";
import { checkFields, checkOneOf } from "../contract/check.js";
import { LockConfigError } from "../errors/errors.js";
import { KeyPatterns } from "./key-patterns.js";
import { metricListeners } from "./metrics.js";
import type { MeterLike, TracerLike } from "./open-telemetry.js";
import { spanListeners } from "./spans.js";

/** The options of `telemetry`. At least one of `meter` and `tracer` has to be there. */
export interface TelemetryOptions {
  /** `metrics.getMeter("dlock")`, called after the SDK has started. Default: no metrics. */
  readonly meter?: MeterLike | undefined;
  /** `trace.getTracer("dlock")`. Default: no spans. */
  readonly tracer?: TracerLike | undefined;
  /**
   * Patterns of whole keys, in which `*` stands for any text. A key is reported as the first pattern that fits. Without
   * one, `stock:42` is reported as `stock:*`, and a key without a colon as `*`.
   */
  readonly patterns?: readonly string[] | undefined;
  /** true: spans have the key itself too. Metrics never have it. Default false. */
  readonly keysInSpans?: boolean | undefined;
}

/**
 * Returns listeners that report to OpenTelemetry: `createLocks(url, { on: telemetry({ meter, tracer }) })`. Call it for
 * each `createLocks`. Throws `LockConfigError`.
 */
export function telemetry(options: TelemetryOptions): LockListeners {
  checkTelemetry(options);
  const { meter, tracer, keysInSpans } = options;
  const patterns = new KeyPatterns(options.patterns ?? []);
  const about = ({ key, mode }: CallInfo) => ({
    "dlock.pattern": patterns.of(key),
    "dlock.mode": mode,
    ...(keysInSpans && { "dlock.key": key }),
  });
  return both(meter ? metricListeners(meter, patterns) : {}, tracer ? spanListeners(tracer, about) : {});
}

function checkTelemetry(options: TelemetryOptions): void {
  checkFields("options", options, ["meter", "tracer", "patterns", "keysInSpans"]);
  const { meter, tracer, patterns = [], keysInSpans = false } = options;
  if (tracer !== undefined && typeof tracer?.startSpan !== "function") {
    throw new LockConfigError("tracer", tracer, 'trace.getTracer("dlock") of @opentelemetry/api');
  }
  if ((meter !== undefined || tracer === undefined) && typeof meter?.createGauge !== "function") {
    throw new LockConfigError("meter", meter, 'metrics.getMeter("dlock") of @opentelemetry/api 1.9 or later');
  }
  if (!Array.isArray(patterns) || patterns.some((pattern) => typeof pattern !== "string")) {
    throw new LockConfigError("patterns", patterns, 'a list of texts, such as ["stock:*"]');
  }
  checkOneOf("keysInSpans", keysInSpans, [true, false]);
}

/** Returns listeners that tell both. An event that neither hears gets no listener, so that core does not make it. */
function both(first: LockListeners, second: LockListeners): LockListeners {
  const names = Object.keys({ ...first, ...second }) as LockEventName[];
  const listenerOf =
    <Name extends LockEventName>(name: Name): LockListener<Name> =>
    (event) => {
      first[name]?.(event);
      second[name]?.(event);
    };
  return Object.fromEntries(names.map((name) => [name, listenerOf(name)]));
}
