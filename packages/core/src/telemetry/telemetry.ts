import type { CallInfo, LockEventName, LockListener, LockListeners } from "../api/events.js";
import { checkFields, checkOneOf } from "../contract/check.js";
import { LockConfigError } from "../errors/config-error.js";
import { KeyPatterns } from "./key-patterns.js";
import { metricListeners } from "./metrics.js";
import type { MeterLike, TracerLike } from "./open-telemetry.js";
import { spanListeners } from "./spans.js";

/** The options of `telemetry`. At least one of `meter` and `tracer` is required. */
export interface TelemetryOptions {
  /** The result of `metrics.getMeter("dlock")`, which you must call after the SDK has started. Default: no metrics. */
  readonly meter?: MeterLike | undefined;
  /** The result of `trace.getTracer("dlock")`. Default: no spans. */
  readonly tracer?: TracerLike | undefined;
  /**
   * Patterns for grouping keys, in which `*` matches any characters. Each key is reported as the first pattern that
   * matches the whole key. If none matches, `stock:42` is reported as `stock:*`, and a key without a colon as `*`.
   */
  readonly patterns?: readonly string[] | undefined;
  /** If true, spans also include the full key. Metrics never do. Default: false. */
  readonly keysInSpans?: boolean | undefined;
}

/**
 * Returns event listeners that report metrics and spans to OpenTelemetry. Call it separately for each `createLocks`.
 * Throws `LockConfigError`.
 *
 * @example
 * ```ts
 * import { createLocks } from "@dlock/core";
 * import { telemetry } from "@dlock/core/telemetry";
 * import { metrics, trace } from "@opentelemetry/api";
 *
 * const locks = await createLocks("redis://localhost", {
 *   on: telemetry({ meter: metrics.getMeter("dlock"), tracer: trace.getTracer("dlock") }),
 * });
 * ```
 */
export function telemetry(options: TelemetryOptions): LockListeners {
  checkTelemetry(options);
  const { meter, tracer, keysInSpans } = options;
  const patterns = new KeyPatterns(options.patterns ?? []);
  const attributesOf = ({ key, mode }: CallInfo) => ({
    "dlock.pattern": patterns.of(key),
    "dlock.mode": mode,
    ...(keysInSpans && { "dlock.key": key }),
  });
  return combineListeners(
    meter ? metricListeners(meter, patterns) : {},
    tracer ? spanListeners(tracer, attributesOf) : {},
  );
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
    throw new LockConfigError("patterns", patterns, 'an array of strings, such as ["stock:*"]');
  }
  checkOneOf("keysInSpans", keysInSpans, [true, false]);
}

/**
 * Combines two sets of listeners. An event that neither set handles gets no listener, so that core can skip creating
 * it.
 */
function combineListeners(first: LockListeners, second: LockListeners): LockListeners {
  const names = Object.keys({ ...first, ...second }) as LockEventName[];
  const listenerOf =
    <Name extends LockEventName>(name: Name): LockListener<Name> =>
    (event) => {
      first[name]?.(event);
      second[name]?.(event);
    };
  // Spreading `first` keeps its observer of warnings.
  return { ...first, ...Object.fromEntries(names.map((name) => [name, listenerOf(name)])) };
}
