import { createLocks } from "@dlock/core";
import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { never, sleep } from "../../support.js";
import { useVirtualTime } from "../../virtual-time.js";

useVirtualTime();

test("a wait that ends just after an attempt has followed an unanswered poll blames the backend", async () => {
  const claim = {
    silentSince: undefined as number | undefined,
    tryAcquire: async (): Promise<undefined> => (claim.silentSince === undefined ? undefined : never()),
    waitTurn() {
      claim.silentSince = performance.now();
      return sleep(990);
    },
    renew: async () => true,
    release: async () => {},
  };
  await using locks = await createLocks({ guarantees: memoryProvider().guarantees, claim: () => claim });
  await expect(locks.acquire("k", { waitTimeout: 1_000 })).rejects.toMatchObject({ code: "LOCK_BACKEND" });
});
