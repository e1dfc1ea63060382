import { createLocks } from "@dlock/core";
import type { LeaseClaim } from "@dlock/core/adapter";
import { expect, test } from "vitest";
import { faulty, sleep, useVirtualTime } from "../../support.js";

useVirtualTime();

test.each([100, 200, 300, 400])(
  "a downgrade after %d ms costs no lock if replies take nearly half of the ttl",
  async (ms) => {
    const delayReply = <Reply>(reply: Promise<Reply>) => sleep(450).then(() => reply);
    const provider = faulty({
      claim(_, inner): LeaseClaim {
        const claim = inner() as LeaseClaim;
        return {
          tryAcquire: (deadline) => claim.tryAcquire(deadline),
          renew: (ttl) => delayReply(claim.renew(ttl)),
          downgrade: () => delayReply(claim.downgrade!()),
          release: () => claim.release(),
        };
      },
    });
    await using locks = await createLocks(provider);
    await using lock = await locks.acquire("k", { ttl: 1_000 });
    await sleep(ms);
    await expect(lock.downgrade()).rejects.toMatchObject({ code: "LOCK_BACKEND" });
    await sleep(3_000);
    expect(lock.signal.aborted).toBe(false);
    expect((await locks.inspect("k")).holders).toMatchObject([{ mode: "shared" }]);
  },
);
