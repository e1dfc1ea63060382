import { createLocks, type LockProvider, type Locks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { createTicket, leader, once } from "@dlock/core/recipes";
import { telemetry } from "@dlock/core/telemetry";
import { MeterProvider, MetricReader } from "@opentelemetry/sdk-metrics";
import { expect, onTestFinished, test, vi } from "vitest";
import { sleep, useVirtualTime } from "../support.js";

useVirtualTime();

class Reader extends MetricReader {
  protected async onForceFlush() {}
  protected async onShutdown() {}
}

function measured() {
  const reader = new Reader();
  const meter = new MeterProvider({ readers: [reader] }).getMeter("dlock");
  async function open(where: string | LockProvider = "memory:", listeners = {}) {
    const locks = await createLocks(where, { on: { ...listeners, ...telemetry({ meter }) } });
    onTestFinished(() => locks.close());
    return locks;
  }
  /** The rounded values of a metric, by the values of their attributes. */
  async function read(name: string) {
    const { metrics } = (await reader.collect()).resourceMetrics.scopeMetrics[0]!;
    const points = metrics.find(({ descriptor }) => descriptor.name === name)?.dataPoints ?? [];
    return Object.fromEntries(
      points.map(({ attributes, value }) => [Object.values(attributes).join(" "), Math.round(Number(value))]),
    );
  }
  return { open, read };
}

test("the held locks and the age of the oldest are reported by pattern, and return to 0", async () => {
  const { open, read } = measured();
  const locks = await open();
  const oldest = await locks.acquire("stock:1");
  await sleep(100_000);
  await locks.withLock("stock:2", () =>
    locks.withLock("stock:2", { reentrant: true }, async () => {
      await sleep(20_000);
      expect(await read("dlock.held")).toEqual({ "stock:*": 2 });
      expect(await read("dlock.held.max_age")).toEqual({ "stock:*": 120 });
      await oldest.release();
      expect(await read("dlock.held.max_age")).toEqual({ "stock:*": 20 });
    }),
  );
  await locks.acquire("lost:1", { autoRenew: false });
  await createTicket(await locks.acquire("ticket:1"), { ttl: 600_000 });
  await sleep(40_000);
  expect(await read("dlock.held")).toEqual({ "stock:*": 0, "lost:*": 0, "ticket:*": 0 });
  expect(await read("dlock.held.max_age")).toEqual({ "stock:*": 0, "lost:*": 0, "ticket:*": 0 });
});

test("an idle Locks does not hide the stuck lock of another one with the same meter", async () => {
  const { open, read } = measured();
  const [stuck, idle] = [await open(), await open()];
  await stuck.acquire("stock:1");
  await idle.withLock("stock:2", () => {});
  await sleep(60_000);
  expect(await read("dlock.held.max_age")).toEqual({ "stock:*": 60 });
});

test("a hung job looks stuck, but a finished job and a leader's term do not", async () => {
  const { open, read } = measured();
  const locks = await open();
  const every = 86_400_000;
  await once(locks, "finished:1", { every }, () => {});
  once(locks, "hung:1", { every }, ({ signal }) => new Promise((end) => signal.addEventListener("abort", end))).catch(
    () => {},
  );
  await leader(locks, "leader:1").terms().next();
  await sleep(600_000);
  expect(await read("dlock.held")).toEqual({ "finished:*": 0, "hung:*": 1, "leader:*": 1 });
  expect(await read("dlock.held.max_age")).toEqual({ "finished:*": 0, "hung:*": 600, "leader:*": 0 });
  expect(Object.keys(await read("dlock.job.next_due"))).toEqual(["finished:*"]);
});

test("warnings are counted, and still reach the application's listener or the console", async () => {
  const { open, read } = measured();
  const printed = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => printed.mockRestore());
  const warning = vi.fn();
  const useShortTtl = (locks: Locks) => locks.withLock("counted", { ttl: 30 }, () => {});
  await useShortTtl(await open(memoryProvider(), { warning }));
  expect(warning).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ code: "SHORT_TTL" }));
  await useShortTtl(await open());
  await vi.waitFor(() => expect(printed).toHaveBeenCalledOnce());
  expect(printed.mock.calls[0]?.[1]).toMatchObject({
    detail: "See SHORT_TTL in node_modules/@dlock/core/errors.md",
  });
  expect(await read("dlock.warnings")).toEqual({ "SHORT_TTL warning": 2 });
});
