import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { createLocks, LockBackendError, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { leader, once } from "@dlock/core/recipes";
import { telemetry } from "@dlock/core/telemetry";
import { ensureInstalled } from "@dlock/testbed";
import { PrometheusExporter, PrometheusSerializer } from "@opentelemetry/exporter-prometheus";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";

const promtool = "/usr/bin/promtool";
beforeAll(() => ensureInstalled({ name: "promtool", files: [promtool], apt: ["prometheus"] }));

const { panels } = JSON.parse(readFileSync(new URL("../dashboard.json", import.meta.url), "utf8")) as {
  panels: { title: string; targets: { expr: string }[] }[];
};
const alerts = fileURLToPath(new URL("../alerts.yml", import.meta.url));
const queryOf = (title: string): string => panels.find((panel) => panel.title === title)?.targets[0]?.expr ?? "";

/** One step before each scrape. "restart" starts a new process at the same address, and "down" is a scrape that fails. */
type Minute = ((locks: Locks) => Promise<unknown>) | "idle" | "restart" | "down";
const idle = (minutes: number): Minute[] => Array.from({ length: minutes }, () => "idle");

interface Series {
  readonly series: string;
  readonly values: string;
}

/** The names of the metrics whose unit is seconds, which the scrapes report. */
const inSeconds = new Set<string>();

/** The translation from OTLP puts the unit after a metric's name, and before the suffixes of a histogram. */
function withOtlpName({ series, values }: Series): Series {
  const [name = ""] = /^\w+?(?=(?:_bucket|_count|_sum)?\b)/.exec(series) ?? [];
  return { series: inSeconds.has(name) ? series.replace(name, `${name}_seconds`) : series, values };
}

async function startProcess(patterns: string[]): Promise<{ locks: Locks; scrape(): Promise<string> }> {
  const exporter = new PrometheusExporter({ preventServerStart: true });
  const meter = new MeterProvider({ readers: [exporter] }).getMeter("dlock");
  const provider = memoryProvider();
  const claim = provider.claim.bind(provider);
  const failure = new LockBackendError("the backend failed");
  provider.claim = (request) =>
    Object.assign(claim(request), request.key === "broken" && { release: () => Promise.reject(failure) });
  const locks = await createLocks(provider, { on: { warning() {}, ...telemetry({ meter, patterns }) } });
  onTestFinished(() => locks.close());
  const scrape = async () => new PrometheusSerializer().serialize((await exporter.collect()).resourceMetrics);
  return { locks, scrape };
}

/** Returns what Prometheus stores at its default interval of a minute, as input series of promtool. */
async function scraped(
  minutes: readonly Minute[],
  patterns: string[] = [],
  passMinute?: () => Promise<unknown>,
): Promise<Series[]> {
  const scrapes: Map<string, string>[] = [];
  let service = await startProcess(patterns);
  for (const minute of minutes) {
    await passMinute?.();
    if (minute === "restart") service = await startProcess(patterns);
    if (typeof minute === "function") await minute(service.locks);
    const text = minute === "down" ? "" : await service.scrape();
    for (const [, name = ""] of text.matchAll(/^# UNIT (\w+) s$/gm)) inSeconds.add(name);
    scrapes.push(new Map([...text.matchAll(/^(dlock_.+) (\S+)$/gm)].map(([, name = "", value = ""]) => [name, value])));
  }
  const names = new Set(scrapes.flatMap((scrape) => [...scrape.keys()]));
  const valueAt = (name: string, minute: number): string =>
    scrapes[minute]?.get(name) ?? (scrapes[minute - 1]?.has(name) ? "stale" : "_");
  return [...names].map((series) => ({ series, values: scrapes.map((_, at) => valueAt(series, at)).join(" ") }));
}

/** Each check is a time, a query and the samples that it has to return, by their labels, under both kinds of names. */
function expectQueries(
  series: Series[],
  checks: readonly [string, string, Record<string, number>][],
  inputs = [series, series.map(withOtlpName)],
): void {
  const folder = mkdtempSync(join(tmpdir(), "dlock-promtool-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const queries = checks.map(([time, expr, samples]) => ({
    expr,
    eval_time: time,
    exp_samples: Object.entries(samples).map(([labels, value]) => ({ labels, value })),
  }));
  const file = join(folder, "test.json");
  writeFileSync(
    file,
    JSON.stringify({
      rule_files: [alerts],
      tests: inputs.map((input) => ({ interval: "1m", input_series: input, promql_expr_test: queries })),
    }),
  );
  const { status, stdout, stderr } = spawnSync(promtool, ["test", "rules", file], { encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
}

const fails = (key: string) => (locks: Locks) =>
  once(locks, key, { every: 86_400_000 }, () => Promise.reject(new Error("boom"))).catch(() => {});

/** A long cooldown blocks a job that is due every minute. */
async function warns(locks: Locks): Promise<void> {
  await locks.tryWithLock("late", (lock) => lock.expireIn(86_400_000));
  await once(locks, "late", { every: 60_000 }, () => {});
}

async function everything(locks: Locks): Promise<void> {
  await once(locks, "report", { ttl: 30_000, atLeast: 0 }, () => {});
  await locks.withLock("broken", { limit: 100 }, () => {});
  const lock = await locks.acquire("stock:1");
  await locks.acquire("stock:1", { waitTimeout: 0 }).catch(() => {});
  await locks.forceRelease(lock.key, { any: true, grace: 0 });
  await locks.acquire("reader:1", { mode: "shared" });
  await warns(locks);
}

test("every query shows a busy service that is scraped once a minute", async () => {
  const series = await scraped(Array.from({ length: 15 }, () => everything));
  const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
  expect(queries).toHaveLength(12);
  expect(JSON.stringify(series.map(withOtlpName))).toContain("dlock_wait_duration_seconds_bucket");
  // promtool's clock begins in 1970, so the time since a real run is negative.
  const hasNonZeroValue = (expr: string): string => `count(abs(${expr}) > 0) > bool 0`;
  expectQueries(
    series,
    queries.map((expr) => ["13m30s", hasNonZeroValue(expr), { "{}": 1 }]),
  );
});

test.for<[string, Minute[], string[], string]>([
  ["before its first scrape", [fails("report"), ...idle(12)], ["report"], "report"],
  ["long after its start", [...idle(20), fails("report"), ...idle(12)], ["report"], "report"],
  ["of a job that is not among the patterns", [...idle(20), fails("mail:1"), ...idle(12)], [], "mail:*"],
  ["just before it dies", [...idle(20), fails("mail:1"), ...idle(12).fill("down")], [], "mail:*"],
  [
    "after a restart, when the previous process had failed as often",
    [fails("report"), ...idle(20), "restart", fails("report"), ...idle(12)],
    ["report"],
    "report",
  ],
])("the first tick of a process shows for five minutes: %s", async ([, minutes, patterns, pattern]) => {
  const at = minutes.findLastIndex((minute) => typeof minute === "function");
  // increase() extrapolates one tick to 1.25.
  const ticks = `round(${queryOf("Ticks of jobs")})`;
  const failed = { [`{dlock_pattern="${pattern}", dlock_outcome="failed"}`]: 1 };
  expectQueries(await scraped(minutes, patterns), [
    [`${at}m30s`, ticks, failed],
    [`${at + 3}m30s`, ticks, failed],
    [`${at + 6}m30s`, ticks, {}],
  ]);
});

test("the first lost lock, timeout and backend failure of a process show too", async () => {
  const series = await scraped([everything, ...idle(3)]);
  expectQueries(
    series,
    ["Lost locks", "Calls without the lock", "Failures of the backend"].map((title) => [
      "2m30s",
      `count((${queryOf(title)}) > 0)`,
      { "{}": 1 },
    ]),
  );
});

test("a failed scrape does not make an old tick look new", async () => {
  const series = await scraped([fails("report"), ...idle(20), "down", ...idle(10)]);
  expectQueries(
    series,
    [22, 26, 27].map((minute) => [`${minute}m30s`, queryOf("Ticks of jobs"), {}]),
  );
});

/** Like `scraped`, but the process's clocks start at promtool's time 0, and advance by a minute for each scrape. */
async function scrapedInTime(minutes: readonly Minute[]): Promise<Series[]> {
  vi.useFakeTimers({ now: -60_000 });
  onTestFinished(() => void vi.useRealTimers());
  return scraped(minutes, ["report"], () => vi.advanceTimersByTimeAsync(60_000));
}

/** Expects exactly these alerts to fire at each of the times. */
function expectAlerts(series: Series[], firing: Record<string, string[]>): void {
  const query = 'group by (alertname) (ALERTS{alertstate="firing"})';
  const samplesOf = (names: string[]) => Object.fromEntries(names.map((name) => [`{alertname="${name}"}`, 1]));
  expectQueries(
    series,
    Object.entries(firing).map(([time, names]) => [time, query, samplesOf(names)]),
  );
}

const runsReport = (locks: Locks) => once(locks, "report", { every: 20 * 60_000 }, () => {});
const failsRequest = (locks: Locks) => locks.withLock("broken", { limit: 100 }, () => {});
const repeat = (count: number, minutes: Minute[]): Minute[] => Array.from({ length: count }, () => minutes).flat();

test("a service with a leader, a job, a restart and a short outage fires no alert", async () => {
  const leads = (locks: Locks) => leader(locks, "mailer").terms().next();
  const period = [runsReport, leads, failsRequest, ...idle(16), "restart" as const];
  const series = await scrapedInTime([...idle(5), ...repeat(3, period)]);
  expectQueries(series, [["64m", 'count(count_over_time(ALERTS{alertstate="firing"}[65m]))', {}]]);
});

test.for<[string, Minute[], Record<string, string[]>]>([
  [
    "a stuck lock",
    [(locks) => locks.acquire("stock:1"), ...idle(17), "restart", "idle"],
    { "14m": [], "17m": ["DlockLockStuck"], "19m": [] },
  ],
  [
    "a lost lock",
    [(locks) => locks.acquire("stock:1", { autoRenew: false }), ...idle(10)],
    { "2m": ["DlockLockLost"], "9m": [] },
  ],
  [
    "a failing backend",
    [...repeat(8, [failsRequest]), ...idle(4)],
    { "4m": [], "7m": ["DlockBackendFailing"], "11m": [] },
  ],
  ["a critical warning", ["idle", warns, ...idle(20)], { "0m": [], "2m": ["DlockCriticalWarning"], "20m": [] }],
  [
    "a job whose process has died",
    [runsReport, ...idle(55).fill("down"), "restart", runsReport],
    { "49m": [], "52m": ["DlockJobDidNotRun"], "57m": [] },
  ],
  ["a job that has never succeeded", ["idle", fails("report"), "idle"], { "0m": [], "2m": ["DlockJobDidNotRun"] }],
])("%s fires its alert, and no other", async ([, minutes, firing]) => {
  expectAlerts(await scrapedInTime(minutes), firing);
});

/** The lock is lost before the next scrape, so that the counter's first sample is 1. */
async function losesLock(locks: Locks): Promise<void> {
  await locks.acquire("stock:1", { autoRenew: false, ttl: 1_000 });
  await vi.advanceTimersByTimeAsync(1_000);
}
const gap = idle(20).fill("down");

describe.for([
  ["DlockLockLost", losesLock],
  ["DlockCriticalWarning", warns],
] as const)("%s", ([alert, event]) => {
  /** Expects whether the alert fires again in the minutes that follow a first event, whose alert has long ended. */
  async function expectFires(later: Minute[], fires: boolean): Promise<void> {
    const series = await scrapedInTime([event, ...idle(39), ...later, ...idle(39 - later.length), ...idle(30)]);
    const query = `count(count_over_time(ALERTS{alertname="${alert}"}[68m]))`;
    expectQueries(series, [["108m", query, fires ? { "{}": 1 } : {}]]);
  }

  test("does not fire for an old count after twenty minutes without a scrape", () => expectFires(gap, false));
  test("does not fire for a restart after such a gap", () => expectFires([...gap, "restart"], false));
  test("fires for an event right after such a gap", () => expectFires([...gap, event], true));
  test("fires for the first event of a process that began in the gap", () =>
    expectFires([...gap, "restart", event], true));
  test("fires for the first event of such a process that dies after one more scrape", () =>
    expectFires([...gap, "restart", event, "down", "restart"], true));
  test("fires for the first event of a restarted process", () => expectFires(["restart", event], true));
  test("fires for the first event long after a restart", () => expectFires(["restart", ...idle(25), event], true));

  test("does not fire for an old count whose latest sample has not arrived yet", async () => {
    const series = await scrapedInTime([event, ...idle(30)]);
    const isLate = ({ series: name }: Series) => /^dlock_(?:lost|warnings)_total/.test(name);
    const arrived = series.map((each) => (isLate(each) ? { ...each, values: each.values.replace(/ \S+$/, "") } : each));
    expectAlerts(arrived, { "30m": [] });
  });
});

test("no rule looks back further than the 32 days that hosted Prometheus allows", () => {
  const days = Array.from(readFileSync(alerts, "utf8").matchAll(/\[(\d+)d]/g), ([, count]) => Number(count));
  expect(Math.max(...days)).toBe(32);
});

test("a job that has failed once and then succeeded fires no alert", async () => {
  const failsOnce = (locks: Locks) =>
    once(locks, "report", { every: 60_000 }, () => Promise.reject(new Error("boom"))).catch(() => {});
  expectAlerts(await scrapedInTime([failsOnce, runsReport, ...idle(3)]), { "3m": [] });
});

test.for([
  ["to", "", "_seconds"],
  ["from", "_seconds", ""],
])("a healthy job fires no alert after a move %s OTLP", ([, before, after]) => {
  const series = [
    { series: `dlock_job_next_due${before}{dlock_pattern="report"}`, values: "60 stale" },
    { series: `dlock_job_next_due${after}{dlock_pattern="report"}`, values: "_ 120+60x60" },
  ];
  expectQueries(series, [["50m", "ALERTS", {}]], [series]);
});
