import dns from "node:dns";
import { HostLookups } from "@dlock/core/tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

/** Replaces the resolver with one that takes five seconds. Returns its spy, and a function that looks a name up. */
function slowResolver(...answer: readonly unknown[]) {
  const resolver = vi.spyOn(dns, "lookup").mockImplementation((_, ...rest: unknown[]) => {
    setTimeout(rest.at(-1) as (...answer: readonly unknown[]) => void, 5_000, ...answer);
  });
  onTestFinished(() => resolver.mockRestore());
  const lookups = new HostLookups();
  const lookUp = () => new Promise((resolve) => lookups.lookup("database.test", {}, (...result) => resolve(result)));
  return { resolver, lookUp };
}

test("connections share a slow lookup, and reuse its answer for as long as it took", async () => {
  const { resolver, lookUp } = slowResolver(null, "127.0.0.1", 4);
  await Promise.all([lookUp(), lookUp()]);
  await sleep(4_900);
  expect(await lookUp()).toEqual([null, "127.0.0.1", 4]);
  expect(resolver).toHaveBeenCalledTimes(1);

  await sleep(200);
  await lookUp();
  expect(resolver).toHaveBeenCalledTimes(2);
});

test("a failed lookup is not reused", async () => {
  const { resolver, lookUp } = slowResolver(new Error("EAI_AGAIN"));
  await lookUp();
  await lookUp();
  expect(resolver).toHaveBeenCalledTimes(2);
});
