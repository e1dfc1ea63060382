import { createLocks } from "@dlock/core";
import { observe, prefix, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { runProgram } from "../support.js";

const composed = "caf\u00e9";
const decomposed = "cafe\u0301";

async function warningsOf(where: Parameters<typeof createLocks>[0], ...keys: string[]): Promise<readonly unknown[]> {
  const warnings: unknown[] = [];
  await using locks = await createLocks(where, { on: { warning: ({ code, key }) => warnings.push([code, key]) } });
  for (const key of keys) await locks.withLock(key, () => {});
  return warnings;
}

test.each([
  [composed, decomposed],
  [decomposed, composed],
])("a key that misses its route by normalisation warns once, and is routed as it is written", async (pattern, key) => {
  const config = { backends: { a: "memory:", b: "memory:" }, default: "a", routes: { [`${pattern}:*`]: "b" } };
  expect(await warningsOf(config, `${pattern}:1`, "thé:1")).toEqual([]);
  expect(await warningsOf(config, `${key}:1`, `${key}:2`)).toEqual([["ROUTE_SPELLING", `${key}:1`]]);

  const fallback = memoryProvider();
  await using locks = await createLocks(route({ default: fallback, routes: { [pattern]: memoryProvider() } }), {
    on: { warning() {} },
  });
  await locks.acquire(key);
  expect((await fallback.inspect?.(key))?.holders).toHaveLength(1);
});

test("routes inside other combinators warn too, unless both spellings reach the same backend", async () => {
  const [one, other] = [memoryProvider(), memoryProvider()];
  const routed = (target: typeof one) => route({ default: one, routes: { [`x:${composed}`]: target } });
  const wrapped = observe(prefix(routed(other), "x:"), () => {});
  expect(await warningsOf(wrapped, decomposed)).toEqual([["ROUTE_SPELLING", `x:${decomposed}`]]);
  expect(await warningsOf(routed(one), `x:${decomposed}`)).toEqual([]);
});

test("routes that no Locks instance listens to emit a process warning", async () => {
  const output = await runProgram(`
    import { route } from "@dlock/core/combinators";
    import { memoryProvider } from "@dlock/core/memory";
    process.on("warning", ({ code }) => console.log(code));
    await route({ default: memoryProvider(), routes: { "${composed}": memoryProvider() } }).inspect("${decomposed}");`);
  expect(output).toContain("DLOCK_ROUTE_SPELLING");
});
