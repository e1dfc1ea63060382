import { type Harness, isTimingFailure, laws, type Peer } from "@dlock/conformance";
import type { ClaimRequest } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { memoryHarness } from "../memory-harness.js";
import { useVirtualTimeWithoutStalls } from "../model/virtual-time.js";

useVirtualTimeWithoutStalls();

/** Returns a harness in which the claim that meets the nth refusal moves to an empty store, where it gets the lock. */
function withWrongGrant(n: number): Harness {
  const harness = memoryHarness();
  let refusals = 0;
  const breakPeer = <Opened extends Peer>(peer: Opened): Opened => {
    const claim = (request: ClaimRequest) => {
      const original = peer.provider.claim(request);
      let current = original;
      const tryAcquire = async (deadline: number) => {
        const token = await current.tryAcquire(deadline);
        if (token !== undefined || ++refusals !== n) return token;
        // The release fails if the test has broken the link.
        original.release().catch(() => {});
        current = memoryProvider().claim(request);
        return current.tryAcquire(deadline);
      };
      return new Proxy(original, {
        get(_, name) {
          const member = name === "tryAcquire" ? tryAcquire : Reflect.get(current, name);
          return typeof member === "function" ? member.bind(current) : member;
        },
      });
    };
    return { ...peer, provider: { ...peer.provider, claim } };
  };
  const open = async () => breakPeer(await harness.openLinked!());
  return { ...harness, open, openLinked: open };
}

// A test that waits for a refusal must not report a grant as a timeout, because a rerun would then excuse it.
test.for(laws(memoryHarness()).filter(({ skip }) => skip === undefined))(
  "$id does not mistake a wrong grant for a slow machine",
  async ({ id }) => {
    for (const n of [1, 2, 3]) {
      const { attempt } = laws(withWrongGrant(n)).find((law) => law.id === id)!;
      const error = await attempt().catch((reason: unknown) => reason);
      expect(isTimingFailure(error), `refusal ${n}: ${String(error)}`).toBe(false);
    }
  },
);
