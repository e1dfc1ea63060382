import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { faulty, never, sessionProvider, sleep, useVirtualTime } from "../support.js";

useVirtualTime();

function open(beforeRelease: () => Promise<void>) {
  const provider = faulty(
    {
      claim(_, make) {
        const claim = make();
        const release = claim.release.bind(claim);
        return Object.assign(claim, { release: () => beforeRelease().then(release) });
      },
    },
    sessionProvider(),
  );
  return createLocks(provider, { on: { warning() {} } });
}

describe("on a backend without leases, once", () => {
  const fail = () => Promise.reject(new Error("broken"));

  test.each([
    ["has an atLeast of 0", { atLeast: 0 }, () => {}],
    ["outlasts its atLeast", { every: 1_000 }, () => sleep(2_000)],
    ["fails", { atLeast: 0 }, fail],
    ["fails with retryFailed", { every: 60_000, retryFailed: true }, fail],
  ])("settles after the release of a run that %s", async (_, options, task) => {
    await using locks = await open(() => sleep(50));
    await Promise.allSettled([once(locks, "job", options, task)]);
    expect((await locks.inspect("job")).holders).toEqual([]);
  });

  test.each([never<void>, fail])("resolves after one second without a confirmation (%#)", async (release) => {
    await using locks = await open(release);
    const since = performance.now();
    expect(await once(locks, "job", { ttl: 30_000, atLeast: 0 }, () => "ran")).toEqual({ result: "ran" });
    expect(performance.now() - since).toBeCloseTo(1_000, -1);
  });
});
