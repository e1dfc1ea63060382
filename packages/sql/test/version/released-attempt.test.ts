import { describe, expect, onTestFinished, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";
import { claim, tryAcquire } from "../helpers/store.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database }) => {
  // Core takes a rejection for an attempt that can still arrive, and `close` waits a second for that.
  test("an attempt whose claim is released meanwhile is refused if its statement gets a reply", async () => {
    const [link, table] = [await database.link(), newTable()];
    onTestFinished(() => link.close());
    const open = (url: string) => openProvider(url, { strategy: "version", table });
    const [provider, other] = [open(link.url), open(database.url)];
    await tryAcquire(claim(other, "contended", 60_000), 20_000);
    await tryAcquire(claim(provider, "first use", 60_000), 20_000);
    const waiter = claim(provider, "contended", 60_000);
    let released: Promise<void> | undefined;
    link.intercept((data) => {
      if (Buffer.from(data).includes("INSERT")) released ??= waiter.release();
      return undefined;
    });
    expect(await tryAcquire(waiter, 20_000)).toBeUndefined();
    await expect(released).resolves.toBeUndefined();
  });
});
