import { createLocks } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import { describe, expect, test } from "vitest";
import { sleep, useVirtualTime } from "../support.js";
import { holdersOf, type Member, member } from "./member.js";

useVirtualTime();

const combinations = {
  quorum: (members: readonly Member[]) => quorum(members),
  migration: ([from, to]: readonly Member[]) => migrate({ from: from!, to: to!, names: { from: "a", to: "b" } }),
};

describe.each(Object.entries(combinations))("a %s confirms a release once its members are back", (_, combine) => {
  test.each([
    { state: "down", outageMs: 12_000, ttl: 30_000 },
    { state: "silent", outageMs: 12_000, ttl: 30_000 },
    { state: "down", outageMs: 100_000, ttl: 120_000 },
    { state: "down", outageMs: 7_000, ttl: 5_000, extendedTtl: 30_000 },
  ] as const)("after %j", async ({ state, outageMs, ttl, extendedTtl }) => {
    const members = [member("a"), member("b"), member("c")];
    const warnings: string[] = [];
    const locks = await createLocks(combine(members), { on: { warning: ({ code }) => warnings.push(code) } });
    const lock = await locks.acquire("k", { ttl });
    await lock.extend(extendedTtl);
    for (const failing of members) failing.state = state;
    const released = lock.release();
    await sleep(outageMs);
    for (const failing of members) failing.state = "up";
    await released;
    // A silent member's last request has to time out first.
    await sleep(state === "silent" ? 6_000 : 2_500);
    for (const { inner } of members) expect(await holdersOf(inner)).toEqual([]);
    const startedAt = performance.now();
    await locks.close();
    expect(performance.now() - startedAt).toBeLessThan(100);
    expect(warnings).not.toContain("NOT_RELEASED");
  });
});
