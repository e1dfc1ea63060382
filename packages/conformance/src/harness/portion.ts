/**
 * Returns a filter that shards tests across `count` deployments of a backend. Each test runs on exactly one deployment,
 * and always on the same one. With `DLOCK_TEST_ALL=1`, every test runs on every deployment.
 *
 * @example
 * ```ts
 * import { conformance, portion } from "@dlock/conformance";
 * import { test } from "vitest";
 *
 * conformance(test, oneServer, portion(0, 2));
 * conformance(test, cluster, portion(1, 2));
 * ```
 */
export function portion(index: number, count: number): (name: string) => boolean {
  if (process.env["DLOCK_TEST_ALL"]) return () => true;
  return (name) => hash(name) % count === index % count;
}

/** Depends only on the name, so that adding a test does not move other tests to another shard. */
function hash(name: string): number {
  let sum = 0;
  for (const letter of name) sum = (31 * sum + (letter.codePointAt(0) ?? 0)) % 65_521;
  return sum;
}
