import { LockBackendError, LockConfigError } from "@dlock/core";
import { isRetryable, monotonicNow, delay, withDeadline } from "@dlock/core/adapter";
import type { Bindings, BoundStatement, CallLimits, Database, Reply } from "../../families/contract/database.js";
import type { Codes } from "../../families/contract/failure-codes.js";
import type { ServerFamily } from "../../families/contract/server-family.js";
import { ConnectionPool } from "../connection-pool.js";
import type { Connector, Opened } from "../connector.js";
import { hasCode } from "../../families/transport/error-code.js";
import { StallWarnings } from "./stall-warnings.js";
import type { TableLocation } from "./table-location.js";

/** ms that one statement may take, at least. */
const shortestPatience = 3_000;

/** A database on a server, on a few connections of its own. */
export class ServerDatabase implements Database {
  readonly #connector: Connector;
  readonly #family: ServerFamily;
  readonly #location: TableLocation;
  readonly #pool: ConnectionPool;
  readonly #urgent: readonly (readonly [sql: string, Bindings])[];
  readonly #creating = new Map<readonly string[], Promise<void>>();
  readonly #stalls: StallWarnings;

  /**
   * `urgent`: statements that must not wait for another round trip. They are run once on each new connection, where the driver prepares a
   * statement on its first use.
   */
  constructor(
    connector: Connector,
    location: TableLocation,
    connections: number,
    urgent: readonly (readonly [sql: string, Bindings])[] = [],
  ) {
    this.#connector = connector;
    this.#family = connector.source.family;
    this.#location = location;
    this.#stalls = new StallWarnings(connector);
    // The warm-up is an empty renewal, and real ones wait behind it.
    this.#pool = new ConnectionPool(connector, connections, (error) => this.#stalls.renewalFailed(error));
    this.#urgent = this.#family.preparesStatements ? urgent : [];
  }

  get place(): string {
    return this.#connector.source.value;
  }

  query(sql: string, bindings: Bindings, limits: CallLimits): Promise<Reply> {
    return this.#repeat(limits, this.#family.codes.collided, async (opened) => {
      const now = monotonicNow();
      // The machine of the server may have vanished, which a connection does not tell: half of the time is for another attempt on another one.
      const deadline = Math.min(limits.deadline, now + Math.max(shortestPatience, (limits.deadline - now) / 2));
      const schema = await this.#location.find(opened, deadline);
      const statements = sql.split(";\n").map((one) => this.#bind(opened, one, bindings, schema));
      // A statement that was sent may come to its end: to cancel it would cost a connection.
      const replies = await this.#stalls.watch(opened.connection.runAll(statements, deadline), opened, limits);
      // After the statement with which the tables were found.
      if (this.#location.found) this.#pool.warmUp ??= this.#urgent.map((urgent) => this.#bind(opened, ...urgent));
      return replies.at(-1) ?? { rows: [], affected: 0 };
    });
  }

  /** Creates tables once for all calls that miss them at the same time. */
  async create(statements: readonly string[], limits: CallLimits): Promise<void> {
    let cause: unknown;
    const late = () =>
      new LockBackendError(`${this.place}: its tables were not created in time`, {
        retryable: true,
        noEffect: true,
        cause,
      });
    for (let creating; (creating = this.#creating.get(statements)) !== undefined;) {
      const others = creating;
      try {
        return await withDeadline(() => others, limits.deadline, late, { background: false });
      } catch (error) {
        // An error that will not pass is the same for all calls. One that was late need not be for the next call.
        if (!isRetryable(error) || monotonicNow() >= limits.deadline) throw error;
        cause = error;
      }
    }
    // Other processes may have come first, and each waits for those before it.
    const { collided, createTimeout } = this.#family.codes;
    const create = (opened: Opened) => this.#location.create(opened, statements, limits.deadline);
    const creating = this.#repeat(limits, [...collided, ...createTimeout], create);
    this.#creating.set(statements, creating);
    try {
      await creating;
    } finally {
      this.#creating.delete(statements);
    }
  }

  isMissingTable(error: unknown): boolean {
    return hasCode(error, this.#family.codes.missingTable);
  }

  isForeignTable(error: unknown): boolean {
    return hasCode(error, this.#family.codes.foreignTable);
  }

  close(): Promise<void> {
    return this.#connector.close();
  }

  /** Does the work on a connection of the pool, and again after a refusal with one of the `codes`. */
  async #repeat<Value>(limits: CallLimits, codes: Codes, work: (opened: Opened) => Promise<Value>): Promise<Value> {
    for (let refusals = 0; ; refusals++) {
      const opened = await this.#pool.take(limits);
      try {
        this.#checkVersion(opened);
        return await work(opened);
      } catch (error) {
        if (!hasCode(error, codes) || monotonicNow() >= limits.deadline) throw error;
      } finally {
        this.#pool.give(opened);
      }
      await delay(Math.random() * Math.min(2 ** refusals, 64), { background: false });
    }
  }

  /** Behind a pooler nothing was set in the session, which then has the zone of whoever used it before. */
  #bind({ direct, dialect }: Opened, sql: string, bindings: Bindings, schema?: string): BoundStatement {
    const statement = this.#location.bind(sql, bindings, schema);
    return direct ? statement : { ...statement, text: this.#family.session.standalone(dialect, statement.text) };
  }

  #checkVersion({ dialect, version }: Opened): void {
    const oldest = this.#family.session.oldest[dialect]?.leases;
    if (oldest === undefined || version >= oldest.version) return;
    throw new LockConfigError("database", `${dialect} ${version}`, `${dialect} ${oldest.name} or later`);
  }
}
