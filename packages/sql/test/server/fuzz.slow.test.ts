import { type SqlOptions, sqlProvider } from "@dlock/sql";
import { fuzz, fuzzLimit } from "@dlock/testbed";
import { expect, test } from "vitest";
import { openServers, type Server } from "../helpers/server.js";

const strategies: readonly SqlOptions[] = [
  { strategy: "version" },
  { strategy: "version", notify: true },
  { strategy: "for-update" },
  { strategy: "advisory" },
];

const servers = await openServers("postgres", "mariadb", "mysql");

// See `fuzz` for the properties that are checked.
for (const server of servers) {
  for (const options of strategies) {
    if (options.notify && !server.postgres) continue;
    const what = `${options.strategy}${options.notify ? " with notify" : ""}`;
    test(
      `whatever ${server.name} replies, every call ends and no grant is wrong: ${what}`,
      { timeout: fuzzLimit },
      () => fuzzed(server, options),
    );
  }
}

async function fuzzed({ name, database }: Server, options: SqlOptions): Promise<void> {
  const at = (port: number): string => {
    const url = new URL(database.url);
    [url.hostname, url.port] = ["127.0.0.1", String(port)];
    return url.href;
  };
  // Create the table first, so that the first connections behave like typical ones.
  const maker = sqlProvider({ url: database.url }, options);
  await maker.connect?.();
  await maker.close();
  const before = (await database.sessions()).length;
  await fuzz({
    name: `${name}, ${JSON.stringify(options)}`,
    server: database,
    open: (port) => sqlProvider({ url: at(port) }, options),
    openSound: () => sqlProvider({ url: database.url }, options),
  });
  // No session is left behind.
  await expect.poll(async () => (await database.sessions()).length, { timeout: 10_000 }).toBeLessThanOrEqual(before);
}
