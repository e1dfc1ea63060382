import { createRequire } from "node:module";
import { createLocks, type Locks } from "@dlock/core";
import * as own from "@dlock/core/recipes";
import { describe, expect, test, vi } from "vitest";
import { version } from "../../src/copies/version.js";
import { sleep, useVirtualTime } from "../support.js";

useVirtualTime();

const require = createRequire(import.meta.url);
const other = require("../../dist/cjs/recipes.js") as typeof own;
const lease = { ttl: 5_000 };

test("the version by which copies recognize each other is that of the package", () => {
  expect(require("../../package.json")).toMatchObject({ version });
});

function wrap(locks: Locks): Locks {
  return new Proxy(locks, { get: (target, name) => (Reflect.get(target, name) as Function | undefined)?.bind(target) });
}

describe.each([
  ["locks", (locks: Locks) => locks],
  ["wrapped locks", wrap],
])("on the %s of another copy,", (_, view) => {
  const open = async (options = {}) => view(await createLocks("memory:", { waitTimeout: 2_000, ...options }));

  test("ids, tickets, wantedSignal and stripes work", async () => {
    await using locks = await open();
    await other.acquireById(locks, "cart", "id", lease);
    expect(await other.releaseById(locks, "cart", "id")).toBe(true);
    const ticket = await locks.withLock("order", (lock) => other.createTicket(lock, lease));
    const enter = () => locks.withLock("order", { reentrant: true }, (lock) => other.wantedSignal(lock).aborted);
    expect(await other.withTicket(locks, ticket, { retryTtl: 0 }, enter)).toEqual({ result: false });
    expect(await own.striped(locks, "s", 2).withAnyStripe(() => other.nextStripe)).toBeUndefined();
  });

  test("sections of both copies nest", async () => {
    await using locks = await open();
    const options = { reentrant: true };
    const enter = (depth: number): Promise<string> =>
      other.withLocks(locks, ["a", "b"], options, () =>
        locks.withLock("a", options, () => (depth > 0 ? enter(depth - 1) : "in")),
      );
    expect(await enter(2)).toBe("in");
  });

  test("jobs emit their event, can be rerun, and obey the default maxHold", async () => {
    const tickEnded = vi.fn();
    await using locks = await open({ maxHold: 1_000, on: { tickEnded } });
    await other.once(locks, "report", { every: 3_600_000 }, () => {});
    expect(tickEnded).toHaveBeenCalledOnce();
    expect(await other.runNow(locks, "report", () => "again")).toBe("again");
    await expect(other.once(locks, "hung", { ...lease, atLeast: 0 }, () => sleep(60_000))).rejects.toThrow("maxHold");
  });
});
