import { createLocks } from "@dlock/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { newKey, newTable, openServers } from "../helpers/server.js";

describe.each(await openServers("postgres", "mariadb", "mysql"))("on $name", ({ database }) => {
  test.each(["version", "advisory"])(
    "%s: close() with a timeout gives up on a silent server, and throws nothing",
    async (strategy) => {
      const link = await database.link();
      onTestFinished(() => link.close());
      const codes: string[] = [];
      const entry = { url: link.url, strategy, table: newTable() };
      const locks = await createLocks(entry, { on: { warning: ({ code }) => codes.push(code) } });
      await locks.acquire(newKey());
      link.freeze();
      await locks.close({ grace: 0, timeout: 200 });
      expect(codes).toContain("NOT_RELEASED");
    },
  );
});
