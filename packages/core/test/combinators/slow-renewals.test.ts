import { createLocks } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import { describe, expect, test } from "vitest";
import { sleep, useVirtualTime } from "../support.js";
import { type Member, member } from "./member.js";

useVirtualTime();

const combinators = {
  quorum: (members: Member[]) => quorum(members),
  migration: ([from, to]: Member[]) => migrate({ from: from!, to: to!, names: { from: "a", to: "b" } }),
};

describe.each(Object.entries(combinators))("a %s whose replies take over a third of the ttl", (_, combine) => {
  // The first renewal is sent after 200 ms, so these extensions overlap with a later one and with an earlier one.
  test.each([190, 300])("keeps a lock that is given a longer ttl after %i ms", async (afterMs) => {
    const members = ["a", "b", "c"].map((name) => member(name));
    await using locks = await createLocks(combine(members), { on: { warning() {} } });
    const lock = await locks.acquire("k", { ttl: 600 });
    for (const each of members) each.delay = 220;

    await sleep(afterMs);
    // The call times out, but its late reply counts.
    await expect(lock.extend(1_800)).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    await sleep(3_000);
    expect(lock.signal.reason).toBeUndefined();
    for (const each of members) each.delay = 0;
  });
});
