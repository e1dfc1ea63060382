import { createLocks } from "@dlock/core";
import { migrate, prefix, quorum, route } from "@dlock/core/combinators";
import { memoryProvider } from "@dlock/core/memory";
import { describe, expect, test } from "vitest";
import { member } from "../combinators/member.js";
import { useVirtualTime } from "../support.js";

useVirtualTime();

async function keysIn(locks: Pick<Awaited<ReturnType<typeof createLocks>>, "list">, pattern?: string) {
  const found: string[] = [];
  for await (const { key } of locks.list(pattern)) found.push(key);
  return found.toSorted();
}

function listed(name: string) {
  const one = member(name);
  return Object.assign(one, {
    async *list(pattern: string) {
      if (one.state === "down") throw Object.assign(new Error(`${name} is down`), { retryable: true });
      yield* one.inner.list!(pattern);
    },
  });
}

describe("list", () => {
  test("finds whole keys; a star in a prefix is no wildcard", async () => {
    await using locks = await createLocks("memory:");
    const app = locks.prefixed("a*:");
    for (const key of ["a*:one", "a*:two", "ab:one"]) await locks.acquire(key);
    expect(await keysIn(locks)).toEqual(["a*:one", "a*:two", "ab:one"]);
    expect(await keysIn(app)).toEqual(["a*:one", "a*:two"]);
    expect(await keysIn(app, "o*")).toEqual(["a*:one"]);
    for await (const status of locks.list("ab:one")) {
      expect(JSON.parse(JSON.stringify(status)).holders[0].fencingToken).toMatch(/^\d+$/);
    }
  });

  test("rejects an invalid pattern, a backend that cannot list, and a call after close", async () => {
    await using locks = await createLocks(member("a"));
    await expect(keysIn(locks)).rejects.toThrow(/list/);
    const closed = await createLocks("memory:");
    await expect(keysIn(closed, "")).rejects.toThrow(/pattern/);
    await closed.close();
    await expect(keysIn(closed)).rejects.toMatchObject({ code: "LOCK_CLOSED" });
  });

  test("shows each lock of a combined provider once, and only keys that are sent to it", async () => {
    const [one, two, three] = [memoryProvider(), memoryProvider(), memoryProvider()];
    const majority = quorum([one, two, three]);
    const both = migrate({ from: one, to: two, names: { from: "1", to: "2" } });
    for (const provider of [majority, both, prefix(majority, "p:")]) {
      await using locks = await createLocks(provider);
      await locks.acquire("k");
      expect(await keysIn(locks)).toEqual(["k"]);
    }
    const routed = route({ routes: { "a:*": one }, default: two });
    await using locks = await createLocks(routed);
    await using stray = await createLocks(two);
    await locks.acquire("a:k");
    await stray.acquire("a:stray");
    await locks.acquire("b:k");
    expect(await keysIn(locks)).toEqual(["a:k", "b:k"]);
  });

  test("still works while a minority of a quorum is unavailable", async () => {
    const members = ["a", "b", "c"].map(listed);
    await using locks = await createLocks(quorum(members));
    await locks.acquire("k");
    members[0]!.state = "down";
    expect(await keysIn(locks)).toEqual(["k"]);
    members[1]!.state = "down";
    await expect(keysIn(locks)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
  });
});
