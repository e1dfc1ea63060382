import { type Harness, laws } from "@dlock/conformance";
import { beforeEach, expect, test, vi } from "vitest";
import { stall } from "../../../core/test/virtual-time.js";
import { sleep } from "../../src/time/clock.js";
import { memoryHarness } from "../memory-harness.js";
import { useVirtualTimeWithoutStalls } from "../model/virtual-time.js";

useVirtualTimeWithoutStalls();
// The suite prints a line whenever a test starts over, which is expected here.
beforeEach(() => void vi.spyOn(process.stderr, "write").mockReturnValue(true));

const pauseMs = 800;
const requests = new Set<PropertyKey>(["tryAcquire", "renew", "release", "downgrade", "raise", "transfer"]);
for (const name of ["inspect", "forceRelease", "revoke", "evict"]) requests.add(name);
const pauses = { server: () => sleep(pauseMs), machine: async () => stall(pauseMs) };

/** Returns a correct harness whose server calls `pause` before its nth request, and answers nothing until that ends. */
function pausingAt(n: number, pause: () => Promise<void>): Harness {
  let requestCount = 0;
  let resumed: Promise<void> | undefined;
  const pausing = <Target extends object>(target: Target): Target =>
    new Proxy(target, {
      get(_, name) {
        const member: unknown = Reflect.get(target, name);
        if (typeof member !== "function") return member;
        const call = (...args: unknown[]) => Reflect.apply(member, target, args);
        if (name === "claim") return (request: unknown) => pausing(call(request));
        if (name === "waitTurn") return (signal: unknown) => call(signal).then(() => resumed);
        if (!requests.has(name)) return call;
        return async (...args: unknown[]) => {
          requestCount += 1;
          if (requestCount === n) resumed = pause();
          await resumed;
          return call(...args);
        };
      },
    });
  return memoryHarness(pausing);
}

/** These tests measure a pause of the server or a late answer, in real time. */
const inRealTime = /^server\/|^renewal\/late-answer$/;
/** These tests make hundreds of requests, and depend neither on a short hold nor on a short limit. */
const costly = /^(?:exclusion|input|tokens|striped)\/|\/(?:sections|everybody-served|residue)$/;
const ids = laws(memoryHarness())
  .filter(({ id, skip }) => skip === undefined && !inRealTime.test(id) && !costly.test(id))
  .map(({ id }) => id);

test.for(ids)("%s passes a correct provider, whenever the server or the machine pauses", async (id) => {
  const failures: string[] = [];
  for (const [name, pause] of Object.entries(pauses)) {
    for (let n = 1; n <= 6; n++) {
      const { attempt } = laws(pausingAt(n, pause)).find((law) => law.id === id)!;
      await attempt().catch((error: unknown) => failures.push(`${name}, at request ${n}: ${String(error)}`));
    }
  }
  expect(failures).toEqual([]);
});
