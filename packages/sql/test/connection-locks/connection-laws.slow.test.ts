import { conformance, type Harness, portion } from "@dlock/conformance";
import type { Guarantees } from "@dlock/core";
import { isSelected, startMariadb, startMysql, startPostgres } from "@dlock/testbed";
import { afterAll, describe, test } from "vitest";
import { serverHarness } from "../helpers/server-harness.js";

const guarantees: Omit<Guarantees, "modes"> = {
  exclusion: "server",
  failover: "may-forget",
  fencing: "unless-data-and-clock-lost",
  alive: "connection",
  order: "none",
  waiting: "push",
};

const servers = {
  // Laws run side by side, and every peer of theirs has connections of its own.
  postgres: () => startPostgres({ max_connections: "400" }),
  mariadb: () => startMariadb({ "max-connections": "400" }),
  mysql: () => startMysql({ "max-connections": "400" }),
};
// MySQL and MariaDB count in seconds how long they keep a connection.
const timings = {
  postgres: { ttl: 1_000, slack: 900 },
  mariadb: { ttl: 1_000, slack: 900 },
  mysql: { ttl: 1_000, slack: 900 },
};
// `guarantees.order` is "none", because a wait at the server begins anew after five seconds. MySQL promises none.
const waitingSessions = {
  postgres: "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'",
  mariadb:
    "SELECT 1 FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND info IS NOT NULL AND time_ms > 50",
};

const places = (["postgres", "mariadb", "mysql"] as const)
  .filter((name) => isSelected(name))
  .flatMap((name) => (["for-update", "advisory"] as const).map((strategy) => ({ name, strategy })));

// Each law meets one of the strategies on one of the servers, however many of them are selected.
const portions = places.map((place, index) => ({ ...place, isWanted: portion(index, places.length) }));

describe.each(portions)("strategy $strategy on $name", ({ name, strategy, isWanted }) => {
  const hasReaders = strategy === "for-update" || name === "postgres";
  const modes: Guarantees["modes"] = hasReaders ? ["exclusive", "shared"] : ["exclusive"];
  // The application's pool is never asked for a connection, so each strategy meets one size here, and both with DLOCK_TEST_ALL=1.
  const all = process.env["DLOCK_TEST_ALL"];
  const one = (strategy === "for-update") === (name === "postgres") ? 2 : 10;
  describe.each(all ? [2, 10] : [one])("lent a knex with a pool of %i", async (applicationPool) => {
    const database = await servers[name]();
    afterAll(() => database.stop());
    // Laws hold more locks at once than an application is given connections for them by default.
    const options = { strategy, connections: 100 } as const;
    const harness: Harness = {
      ...serverHarness({
        name: `${name}-${strategy}-${applicationPool}`,
        database,
        guarantees: { ...guarantees, modes },
        options,
        applicationPool,
      }),
      offers: [
        "inspect",
        "revoke",
        "list",
        "raise",
        "waitTurn",
        ...(hasReaders && strategy === "advisory" ? (["downgrade"] as const) : []),
      ],
      timing: timings[name],
      queued: name === "mysql" ? undefined : async () => (await database.query(waitingSessions[name])).length,
    };
    conformance(test.concurrent, harness, (id) => id === "order/short-waits" || isWanted(id));
  });
});
