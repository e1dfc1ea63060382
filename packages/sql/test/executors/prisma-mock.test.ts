import { conditionalUpdate, prismaExecutor } from "@dlock/sql";
import { expect, test, vi } from "vitest";

/** Has a function under every name at every depth, like `mockDeep` of vitest-mock-extended. */
function deepMock(members: Record<string | symbol, unknown> = {}): never {
  const get = (_: unknown, name: string | symbol) => (name === "then" ? undefined : (members[name] ?? deepMock()));
  return new Proxy(() => {}, { get }) as never;
}

test.each(["postgres", "mysql"] as const)("a deep mock of Prisma 7 gets its statements on %s", async (dialect) => {
  const $executeRawUnsafe = vi.fn(async (_sql: string) => 1);
  const executor = prismaExecutor(deepMock({ $executeRawUnsafe }), dialect);
  await conditionalUpdate(executor, { table: "stock", key: { id: 1 }, when: { units: 2 } }, { units: 1 });
  expect($executeRawUnsafe.mock.calls.map(([sql]) => sql)).toEqual([expect.stringMatching(/^UPDATE .stock./)]);
});

test("a deep mock itself is refused, because it has no dialect, and the error names the executor", async () => {
  const update = conditionalUpdate(deepMock(), { table: "stock", key: { id: 1 }, when: { units: 2 } }, { units: 1 });
  await expect(update).rejects.toThrow("pass prismaExecutor(client, dialect)");
});
