import { deadlineIn } from "@dlock/testbed/kit";
import { expect, onTestFinished, test, vi } from "vitest";
import { ServerDatabase } from "../../src/client/database/server-database.js";
import { sqlProvider } from "../../src/index.js";
import { newKey, openServers } from "../helpers/server.js";
import { claim } from "../helpers/store.js";

test.each(await openServers("postgres"))(
  "a batch refuses held keys without further statements",
  async ({ database }) => {
    // The provider comes from the source, so that a spy sees its statements.
    const provider = sqlProvider({ url: database.url }, { strategy: "version" });
    onTestFinished(() => provider.close());
    const tryAll = (keys: readonly string[], deadline = deadlineIn(60_000)) =>
      Promise.all(keys.map((key) => claim(provider, key, 60_000, { join: false }).tryAcquire(deadline)));
    const held = Array.from({ length: 20 }, () => newKey());
    await tryAll(held);
    const query = vi.spyOn(ServerDatabase.prototype, "query");
    onTestFinished(() => query.mockRestore());

    expect(await tryAll([...held, newKey()])).toEqual([...held.map(() => undefined), expect.any(BigInt)]);
    // The first attempt of a burst is sent alone.
    expect(query.mock.calls.filter(([, bindings]) => "precedence" in bindings)).toHaveLength(1);
  },
);
