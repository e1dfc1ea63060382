import { setImmediate } from "node:timers/promises";
import { createLocks, type LockProvider } from "@dlock/core";
import { Notices } from "@dlock/core/adapter";
import { migrate, observe, prefix, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";

test.each<[string, (inner: LockProvider) => LockProvider]>([
  ["no wrapper", (inner) => inner],
  [
    "the application's wrapper",
    (inner) => ({ guarantees: inner.guarantees, claim: (request) => inner.claim(request) }),
  ],
  ["prefix", (inner) => prefix(inner, "a:")],
  ["observe", (inner) => observe(inner, () => {})],
  [
    "a copy of a migration",
    (inner) => ({ ...migrate({ from: memoryProvider(), to: inner, names: { from: "old", to: "new" } }) }),
  ],
  ["a quorum", (inner) => quorum([inner, memoryProvider(), memoryProvider()])],
  ["two routes", (inner) => route({ default: inner, routes: { "a:*": prefix(inner, "b:") } })],
])("each notice arrives once through %s, until the locks close", async (_, wrap) => {
  const notices = new Notices();
  const provider = wrap(notices.attachTo(memoryProvider()));
  const codes: string[] = [];
  notices.emit({ code: "EARLY", message: "" });
  const locks = await createLocks(provider);
  locks.on("warning", ({ code }) => codes.push(code));
  await setImmediate();
  notices.emit({ code: "OPEN", message: "" });
  await locks.close();
  notices.emit({ code: "CLOSED", message: "" });
  expect(codes).toEqual(["EARLY", "OPEN"]);
});

test("the notices of one memory provider do not reach the locks of another", async () => {
  const notices = new Notices();
  notices.attachTo(memoryProvider());
  const codes: string[] = [];
  await using _locks = await createLocks("memory:", { on: { warning: ({ code }) => codes.push(code) } });
  notices.emit({ code: "ELSEWHERE", message: "" });
  expect(codes).toEqual([]);
});
