import pg from "pg";
import { expect, onTestFinished, test, vi } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

const [server] = await openServers("postgres");

test.runIf(server)("a session gets its settings although the server rejects an optional one", async () => {
  // A server on Windows rejects the connection check. An invalid value makes this server reject it too.
  const query = Reflect.get(pg.Client.prototype, "query") as (config: object) => void;
  const clients = new Set<pg.Client>();
  const spy = vi.spyOn(pg.Client.prototype, "query").mockImplementation(function (this: pg.Client, config: unknown) {
    const { text = "" } = config as { readonly text?: string };
    if (!text.includes("client_connection_check_interval")) return query.call(this, config as object);
    clients.add(this);
    return query.call(this, { text: text.replace("'500ms'", "'invalid'") });
  });
  onTestFinished(() => spy.mockRestore());
  await openProvider(server?.database.url ?? "", { table: newTable() }).connect();
  spy.mockRestore();
  const [client] = clients;
  const settings =
    "SELECT current_setting('lock_timeout') AS required, current_setting('client_connection_check_interval') AS optional";
  expect((await client?.query(settings))?.rows).toEqual([{ required: "1s", optional: "0" }]);
});
