import { createLocks, type LockProvider } from "@dlock/core";
import { migrate, observe, prefix, quorum } from "@dlock/core/combinators";
import { expect, test } from "vitest";
import { useVirtualTime } from "../support.js";
import { claimOf, deadlineIn, member } from "./member.js";

useVirtualTime();

test.each<[string, (provider: LockProvider) => LockProvider]>([
  ["a quorum", (provider) => provider],
  ["a wrapped quorum", (provider) => observe(prefix(provider, "k"), () => {})],
  ["a migration", (from) => migrate({ from, to: member("to"), names: { from: "from", to: "to" } })],
])("a call that times out during another's split votes on %s does not blame the backend", async (_, wrap) => {
  const members = ["a", "b", "c"].map((name) => Object.assign(member(name), { delay: 5 }));
  for (const key of ["k", "kk"]) {
    for (const { inner } of members.slice(0, 2)) await claimOf(inner, { key, ttl: 5_000 }).tryAcquire(deadlineIn());
  }
  await using locks = await createLocks(wrap(quorum(members)));
  await locks.withLock("warm-up", () => {});
  const waiting = locks.withLock("k", () => {});
  await expect(locks.acquire("k", { waitTimeout: 70 })).rejects.toMatchObject({ code: "LOCK_TIMEOUT" });
  await waiting;
});
