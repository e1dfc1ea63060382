import { createLocks } from "@dlock/core";
import { isSelected, startMariadb, startMysql } from "@dlock/testbed";
import { expect, onTestFinished, test, vi } from "vitest";
import { startPooler } from "../helpers/pooler.js";
import { provide } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

const servers = [
  { name: "mariadb", start: startMariadb },
  { name: "mysql", start: startMysql },
] as const;

test.each(servers.filter(({ name }) => isSelected(name)))(
  "on $name, a full max_prepared_stmt_count stops locks only behind a proxy",
  async ({ start }) => {
    const database = await start({ "max-prepared-stmt-count": "0" });
    onTestFinished(() => database.stop());
    const link = await database.link();
    onTestFinished(() => link.close());
    let prepares = 0;
    link.intercept((data) => {
      const comPrepare = 0x16;
      if (data[3] === 0 && data[4] === comPrepare) prepares += 1;
      return undefined;
    });
    // While the clock stands still, a statement becomes frequent however slow the machine is.
    const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now());
    onTestFinished(() => clock.mockRestore());
    const provider = provide(link.url, { connections: 1 });
    for (let count = 0; count < 50; count++) {
      const holder = claim(provider, "key");
      expect(await tryAcquire(holder)).toBeTypeOf("bigint");
      await holder.release();
    }
    expect(prepares).toBe(1);
    clock.mockRestore();

    await using proxied = await createLocks(await startPooler(database), { backendTimeout: 500 });
    await expect(proxied.tryAcquire("key")).rejects.toThrow(/max_prepared_stmt_count/);
  },
);
