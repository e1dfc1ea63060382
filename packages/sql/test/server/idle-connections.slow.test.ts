import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { SqlOptions } from "@dlock/sql";
import { until } from "@dlock/testbed/kit";
import { openProvider } from "../helpers/fresh-database.js";
import { startNat } from "../helpers/nat.js";
import { newKey, openServers } from "../helpers/server.js";

/** Returns a function that moves the clock without firing timers, as for a process that was frozen. */
function mockClock(): (ms: number) => void {
  let skippedMs = 0;
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + skippedMs);
  onTestFinished(() => clock.mockRestore());
  return (ms) => {
    skippedMs += ms;
  };
}

describe.each(await openServers("postgres", "mariadb", "mysql"))("idle connections to $name", ({ database }) => {
  async function start(options: SqlOptions) {
    // This comes first, so that the clock goes back only after the provider has closed.
    const skipTime = mockClock();
    const nat = await startNat(database);
    const provider = openProvider(nat.url, options);
    /** Makes a single attempt, which fails if it uses a dead connection. Core would hide that with a retry. */
    const acquire = async () => {
      const key = newKey();
      const claim = provider.claim({
        key,
        id: key.replaceAll(" ", "-"),
        owner: "test",
        ttl: 300_000,
        mode: "exclusive",
        limit: 1,
        join: false,
      });
      expect(await claim.tryAcquire(performance.now() + 10_000)).toBeTypeOf("bigint");
      return claim;
    };
    const useSeveral = () => Promise.all([1, 2, 3, 4, 5].map(async () => (await acquire()).release()));
    return { nat, provider, acquire, useSeveral, skipTime };
  }

  test.each<SqlOptions>([{}, { connections: 1 }, { strategy: "advisory" }, { strategy: "for-update" }])(
    "are replaced within the first attempt after a NAT has forgotten them, with %j",
    async (options) => {
      const { nat, provider, useSeveral, skipTime } = await start(options);
      await useSeveral();
      await provider.inspect("key");
      nat.forget();
      skipTime(25_000);
      await useSeveral();
      expect((await provider.inspect("key")).holders).toEqual([]);
    },
  );

  test("are closed although they answer their probes", async () => {
    const { nat, provider, skipTime } = await start({ connections: 6 });
    // A connection that is still logging in when the clock moves would become idle only afterwards, and would not expire.
    await until(async () => {
      await Promise.all(Array.from({ length: 6 }, () => provider.inspect("busy-key")));
      return nat.countOpen(/busy-key/) >= 6;
    });
    skipTime(31_000);
    await provider.inspect("key");
    // One connection always stays, and a slow probe or opening can leave a few more.
    await expect.poll(() => nat.countOpen(), { timeout: 10_000 }).toBeLessThan(6);
  });

  test("are kept if they hold a lock", async () => {
    const { acquire, useSeveral, skipTime } = await start({ strategy: "advisory", connections: 1 });
    const holder = await acquire();
    skipTime(25_000);
    await useSeveral();
    expect(await holder.renew?.(300_000)).toBe(true);
    await holder.release();
  });
});
