import { createLocks } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { sleep } from "@dlock/testbed/kit";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey, openServers } from "../helpers/server.js";

const backendTimeout = 6_000;

describe.each(await openServers("postgres"))("a call for a free key with for-update on $name", ({ database }) => {
  /** Holds a lock on the only session, and extends it so often that the server keeps answering there. */
  async function startHolder() {
    const link = await database.link();
    const provider = sqlProvider({ url: link.url }, { strategy: "for-update", connections: 1 });
    const locks = await createLocks(provider, { ttl: 120_000 });
    const holder = await locks.acquire(newKey());
    // These calls only keep the server replying, so their results do not matter.
    const timer = setInterval(() => void holder.extend().catch(() => {}), 20);
    onTestFinished(async () => {
      clearInterval(timer);
      link.heal();
      await locks.close();
      await provider.close();
      await link.close();
    });
    return { link, locks, holder };
  }

  test("outlasts its backendTimeout if only the check whether its key is held is slow", async () => {
    const { link, locks, holder } = await startHolder();
    const delays: Promise<unknown>[] = [];
    link.intercept((data) => {
      if (delays.length > 0 || !Buffer.from(data).includes("pg_locks")) return undefined;
      delays.push(sleep(backendTimeout + 500));
      return delays[0];
    });

    const outcome = locks.withLock(newKey(), { backendTimeout }, () => "ran").catch((error: unknown) => error);
    await expect.poll(() => delays.length, { timeout: 20_000 }).toBe(1);
    await delays[0];
    await holder.release();
    expect(await outcome).toBe("ran");
  });

  test("still rejects if the server falls silent", async () => {
    const { link, locks, holder } = await startHolder();
    link.freeze();

    const call = locks.withLock(newKey(), { backendTimeout }, () => "ran");
    await expect(call).rejects.toThrow(`${backendTimeout} ms`);
    expect(holder.signal.aborted).toBe(false);
  });
});
