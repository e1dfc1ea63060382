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
  // The conformance tests run concurrently, and each of their peers has its own connections.
  postgres: () => startPostgres({ max_connections: "400" }),
  mariadb: () => startMariadb({ "max-connections": "400" }),
  mysql: () => startMysql({ "max-connections": "400" }),
};
// MySQL and MariaDB measure the idle timeout in whole seconds.
const timings = {
  postgres: { ttl: 1_000, slack: 900 },
  mariadb: { ttl: 1_000, slack: 900 },
  mysql: { ttl: 1_000, slack: 900 },
};
// `guarantees.order` is "none", because a wait on the server restarts after five seconds. MySQL guarantees no order.
const waitingSessions = {
  postgres: "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock'",
  mariadb:
    "SELECT 1 FROM information_schema.processlist WHERE id <> CONNECTION_ID() AND info IS NOT NULL AND time_ms > 50",
};

const variants = (["postgres", "mariadb", "mysql"] as const)
  .filter((name) => isSelected(name))
  .flatMap((name) => (["for-update", "advisory"] as const).map((strategy) => ({ name, strategy })));

// Each conformance test runs with one strategy on one server, however many servers are selected.
const portions = variants.map((place, index) => ({ ...place, isWanted: portion(index, variants.length) }));

describe.each(portions)("strategy $strategy on $name", ({ name, strategy, isWanted }) => {
  const hasReaders = strategy === "for-update" || name === "postgres";
  const modes: Guarantees["modes"] = hasReaders ? ["exclusive", "shared"] : ["exclusive"];
  // dlock never takes a connection from the application's pool, so each strategy runs with one pool size.
  const applicationPool = (strategy === "for-update") === (name === "postgres") ? 2 : 10;
  describe(`with the application's knex and a pool of ${applicationPool}`, async () => {
    const database = await servers[name]();
    afterAll(() => database.stop());
    // The conformance tests hold more locks concurrently than the default number of connections allows.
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
      // The provider trusts an unused session for ten seconds.
      timing: { ...timings[name], idle: 11_000 },
      queued: name === "mysql" ? undefined : async () => (await database.query(waitingSessions[name])).length,
    };
    conformance(
      test.concurrent,
      harness,
      (id) => ["order/short-waits", "faults/dropped-idle"].includes(id) || isWanted(id),
    );
  });
});
