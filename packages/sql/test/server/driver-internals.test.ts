import type { EventEmitter } from "node:events";
import { createRequire } from "node:module";
import { Duplex } from "node:stream";
import { setImmediate } from "node:timers/promises";
import type { Knex } from "knex";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { type ApplicationTransaction, knexExecutor } from "../../src/executors/knex.js";
import type { KnexClient } from "../../src/families/contract/knex-client.js";
import { mysqlDriver } from "../../src/families/mysql/driver/driver.js";
import type { MysqlConfig, MysqlDriver, MysqlPool } from "../../src/families/mysql/driver/mysql2.js";
import { connectionSettingNames } from "../../src/families/mysql/driver/mysql2.js";
import type { PgClient, PgDriver, PgPoolParts, PgQuery } from "../../src/families/postgres/driver/pg.js";
import { openServers } from "../helpers/server.js";

const require = createRequire(import.meta.url);
const [postgres] = await openServers("postgres");

/** The newest and oldest supported versions of a driver, each with its version in the title. */
function copiesOf<Module>(name: string): readonly { readonly copy: string; readonly driver: Module }[] {
  return [name, `${name}-oldest`].map((path) => {
    const { version } = require(`${path}/package.json`) as { readonly version: string };
    return { copy: `${name} ${version}`, driver: require(path) as Module };
  });
}

/** The greeting of a MySQL server that supports TLS. */
const greeting = Buffer.from(
  "    \x0a8.4.0\0\x01\0\0\0aaaaaaaa\0\xff\xff\x2d\x02\0\xff\xdf\x15\0\0\0\0\0\0\0\0\0\0bbbbbbbbbbbb\0mysql_native_password\0",
  "latin1",
);
greeting.writeInt32LE(greeting.length - 4);

/** The mysql2 settings that are unrelated to connecting, or that dlock sets itself. */
const ignoredSettings =
  "isServer infileStreamFactory supportBigNumbers bigNumberStrings decimalNumbers dateStrings debug trace stringifyObjects noBackslashEscapes enableKeepAlive keepAliveInitialDelay timezone queryFormat pool multipleStatements rowsAsArray namedPlaceholders nestTables typeCast maxPacketSize charsetNumber compress clientFlags pipelining maxPreparedStatements maxAllowedPacket jsonStrings gracefulEnd";

/** Fails with a message that explains what changed. */
function assertAssumption(file: string, fact: string, isTrue: boolean): void {
  if (!isTrue) throw new Error(`it is no longer true that ${fact}: packages/sql/src/${file} relies on that`);
}

describe.each(copiesOf<MysqlDriver & { createPool(settings: object): MysqlPool }>("mysql2"))("$copy", ({ driver }) => {
  const file = "families/mysql/driver/mysql2.ts";
  test("lets dlock supply a stream and start TLS on it", async () => {
    const stream = new Duplex({ read: () => {}, write: (_data, _encoding, done) => done() });
    onTestFinished(() => void stream.destroy());
    let given: MysqlConfig | undefined;
    const client = driver.createConnection({
      host: "db.example",
      port: 33_060,
      ssl: { ca: "ca" },
      stream: ({ config }: { readonly config: MysqlConfig }) => {
        given = config;
        return stream;
      },
    });
    client.on("error", () => {});
    const { host, port, ssl } = given ?? {};
    const isGiven = host === "db.example" && port === 33_060 && typeof ssl === "object" && client.config === given;
    assertAssumption(
      file,
      "the setting stream is called at once, with the settings as the driver has completed them",
      isGiven,
    );
    const began = new Promise<boolean>((resolve) => {
      client.startTLS = () => resolve(true);
      setTimeout(() => resolve(false), 2_000).unref();
    });
    stream.push(greeting);
    assertAssumption(file, "a connection begins TLS by its method startTLS", await began);
  });

  test("prints no warning about dlock's settings, and cannot read local files", () => {
    const printed = vi.spyOn(console, "error").mockImplementation(() => {});
    onTestFinished(() => printed.mockRestore());
    const stream = new Duplex({ read: () => {}, write: (_data, _encoding, done) => done() });
    const connection = mysqlDriver.open(driver, { stream, infileStreamFactory: () => {} }, true);
    onTestFinished(() => connection.destroy());
    expect(printed).not.toHaveBeenCalled();
    expect(
      (connection.raw as { config: { infileStreamFactory?: unknown } }).config.infileStreamFactory,
    ).toBeUndefined();
  });

  test("exposes a pool's settings, and has no setting that dlock does not know", () => {
    const pool = driver.createPool({ host: "db.example", user: "app", password: "secret" });
    const { connectionConfig = {} } = (pool.pool ?? pool).config ?? {};
    const { host, user, password, clientFlags } = connectionConfig;
    const isShown = host === "db.example" && user === "app" && password === "secret";
    assertAssumption(file, "a pool shows its settings in config.connectionConfig", isShown);
    assertAssumption("executors/mysql2.ts", "these show what an UPDATE counts", typeof clientFlags === "number");
    const known = [...connectionSettingNames, ...ignoredSettings.split(" "), "allowPublicKeyRetrieval"];
    const unknown = Object.keys(connectionConfig).filter((name) => !known.includes(name));
    assertAssumption(
      file,
      `all settings of a pool are known there, and not also ${unknown.join(", ")}`,
      unknown.length === 0,
    );
  });
});

describe.each(copiesOf<PgDriver & { readonly Pool: new (settings: object) => PgPoolParts }>("pg"))(
  "$copy",
  ({ copy, driver }) => {
    const file = "families/postgres/driver/pg.ts";

    test.skipIf(copy === "pg 8.14.0")("exposes its TLS negotiation setting", () => {
      const client = new driver.Client({ ssl: {}, sslnegotiation: "direct" });
      assertAssumption(file, "a client shows sslNegotiation", client.sslNegotiation === "direct");
    });

    test("exposes a pool's settings and client class", () => {
      const { options, Client } = new driver.Pool({ host: "db.example", password: "secret" });
      const isShown = options["host"] === "db.example" && options["password"] === "secret";
      assertAssumption(file, "a pool shows its settings in options", isShown);
      assertAssumption(file, "a pool has the class of its clients as Client", "getStartupConf" in Client.prototype);
    });

    test.runIf(postgres)("lets dlock handle TLS and deadlines, and send its own queries", async () => {
      const connectionString = postgres!.database.url;
      // The server has no TLS.
      const client: PgClient = new driver.Client({ connectionString, ssl: {}, query_timeout: 50 });
      [client.ssl, client.connection.ssl, client.connectionParameters.query_timeout] = [false, false, 0];
      client.connectionParameters.application_name = "named";
      onTestFinished(() => client.end());
      const connected = await client.connect().then(
        () => true,
        () => false,
      );
      assertAssumption(file, "a client without ssl, here and in its connection, connects without TLS", connected);
      const types = { getTypeParser: () => (text: unknown) => text };
      const slept = await client.query({ text: "SELECT pg_sleep(0.2)", types }).then(
        () => true,
        () => false,
      );
      assertAssumption(file, "connectionParameters.query_timeout is read for each query", slept);
      const named = JSON.stringify(await client.query({ text: "SHOW application_name", types })).includes('"named"');
      assertAssumption(file, "connectionParameters.application_name is read at the log-in", named);
      const states: unknown[] = [];
      (client.connection as unknown as EventEmitter).on("readyForQuery", ({ status }) => states.push(status));
      for (const text of ["BEGIN", "ROLLBACK"]) await client.query({ text, types });
      const fact = "a connection tells by the event readyForQuery whether it is in a transaction";
      assertAssumption("executors/pg.ts", fact, states.join() === "T,I");
      const received: unknown[] = [];
      const answered = new Promise<boolean>((resolve) => {
        const query: PgQuery = {
          callback: () => {},
          submit(connection) {
            connection.stream.cork();
            connection.parse({ name: "one", text: "SELECT $1 AS said" });
            connection.bind({ statement: "one", values: ["yes"] });
            connection.describe({ type: "P" });
            connection.execute({});
            connection.close({ type: "S", name: "one" });
            connection.sync();
            connection.stream.uncork();
          },
          handleRowDescription: ({ fields }) => received.push(fields.map(({ name }) => name)),
          handleDataRow: ({ fields }) => received.push(fields.map(String)),
          handleCommandComplete: ({ text }) => received.push(text),
          handleReadyForQuery: () => resolve(true),
          handleError: () => resolve(false),
        };
        client.query(query);
        setTimeout(() => resolve(false), 5_000).unref();
      });
      const wasReceived = (await answered) && JSON.stringify(received) === '[["said"],["yes"],"SELECT 1"]';
      assertAssumption(file, "a query sends itself, and is called with each part of the answer", wasReceived);
    });
  },
);

describe.each(copiesOf<(settings: Knex.Config) => Knex>("knex"))("$copy", ({ driver: createKnex }) => {
  const file = "families/contract/knex-client.ts";

  test("exposes how it connects", async () => {
    const knex = createKnex({
      client: "pg",
      connection: { host: "db.example" },
      searchPath: ["app"],
    });
    onTestFinished(() => knex.destroy());
    const { config, connectionSettings, driverName, driver, dialect } = knex.client as KnexClient;
    const hasDriver = driverName === "pg" && dialect === "postgresql" && "Client" in Object(driver);
    assertAssumption(file, "a client shows its driver", hasDriver);
    const isShown = typeof config.connection === "object" && String(config.searchPath) === "app";
    assertAssumption(file, "a client shows its configuration", isShown);
    const { host } = connectionSettings as { readonly host?: unknown };
    assertAssumption(file, "a client shows the settings for its next connection", host === "db.example");
  });

  test.runIf(postgres)("exposes a savepoint's transaction and when it ends", async () => {
    const knex = createKnex({ client: "pg", connection: postgres!.database.url });
    onTestFinished(() => knex.destroy());
    const [home, fact] = ["executors/knex.ts", "a savepoint leads to its transaction"];
    const outermostOf = (trx: Knex.Transaction) => knexExecutor(trx as ApplicationTransaction);
    let isOver = false;
    await knex.transaction(async (trx) => {
      const found = await trx.transaction((inner) => inner.transaction(async (innermost) => outermostOf(innermost)));
      void found.ended?.then(() => (isOver = true));
      await trx.raw("SELECT 1");
      assertAssumption(home, fact, found.transaction === outermostOf(trx).transaction && !isOver);
    });
    await setImmediate();
    assertAssumption(home, "a transaction tells of its end", isOver);
  });

  test.runIf(postgres)("provides a connection outside its pool, and a transaction's connection", async () => {
    const knex = createKnex({ client: "pg", connection: postgres!.database.url, pool: { min: 0, max: 1 } });
    onTestFinished(() => knex.destroy());
    const trx = await knex.transaction();
    const client = trx.client as KnexClient;
    const statement = { sql: "SELECT 1 AS said", bindings: [] };
    const { response } = await client.query(await client.acquireConnection(), statement);
    const { rows } = response as { readonly rows: readonly unknown[] };
    assertAssumption(file, "a transaction answers as the driver does", JSON.stringify(rows) === '[{"said":1}]');
    // The only connection of the pool is taken.
    const beside = await (knex.client as KnexClient).acquireRawConnection();
    assertAssumption(file, "a client opens a connection beside its pool", typeof beside === "object");
    await (knex.client as KnexClient).destroyRawConnection(beside);
    await trx.rollback();
  });
});
