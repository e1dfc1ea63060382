import { now, until } from "@dlock/testbed/kit";
import { afterEach, expect, test, vi } from "vitest";
import type { Database } from "../../src/families/contract/database.js";
import { precedences } from "../../src/families/contract/statements/leases.js";
import { postgresLeases } from "../../src/families/postgres/statements/leases.js";
import { LeaseTable } from "../../src/lock/leases/lease-table.js";

const holder = {
  key: "key",
  id: "holder",
  owner: "test",
  ttl: 1_000,
  mode: "exclusive",
  limit: 1,
  join: true,
} as const;
const statements = postgresLeases("t");

afterEach(() => void vi.useRealTimers());

/**
 * A holder releases in the same event loop turn as the next waiter's attempt. The test controls the release's reply.
 */
async function handOver() {
  const sent: string[] = [];
  let answer = () => {};
  const answered = new Promise<void>((resolve) => (answer = resolve));
  const database: Database = {
    location: "a test",
    qualifiedName: String,
    isMissingTable: () => false,
    isForeignTable: () => false,
    close: async () => {},
    query: async (sql, bindings) => {
      if ("claim" in bindings) {
        sent.push(`${sql === statements.release ? "release" : "take"} ${String(bindings["claim"])}`);
      }
      if (sql === statements.release) await answered;
      return { rows: [{ layout: "1", token: "7", clock: String(now() * 1_000) }], affected: 1 };
    },
  };
  const table = new LeaseTable(database, statements, "t");
  const limits = { deadline: now() + 60_000 };
  await table.acquire(holder, limits);
  const taken = table.acquire({ ...holder, id: "waiter" }, limits, precedences.newcomer);
  void table.release(holder, limits);
  return { sent, answer, taken };
}

test("a waiter sends its attempt once the local release has got its reply", async () => {
  // The waiter's timeout for the release never fires.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const { sent, answer, taken } = await handOver();
  await new Promise(setImmediate);
  expect(sent).toEqual(["take holder", "release holder"]);
  answer();
  expect(await taken).toEqual({ token: 7n });
});

test("a waiter still sends its attempt if that reply never arrives", async () => {
  const { sent } = await handOver();
  await until(() => sent.includes("take waiter"), 5_000);
});
