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

const shortestPatience = 3_000;

/** Runs statements on a database server, using a small pool of dlock's own connections. */
export class ServerDatabase implements Database {
  readonly #connector: Connector;
  readonly #family: ServerFamily;
  readonly #location: TableLocation;
  readonly #pool: ConnectionPool;
  readonly #urgent: readonly (readonly [sql: string, Bindings])[];
  readonly #creating = new Map<readonly string[], Promise<void>>();
  readonly #stalls: StallWarnings;

  /**
   * `warmUpStatements` are statements that cannot afford an extra round trip. If the driver prepares a statement on its
   * first use, they are run once on each new connection.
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
    // The warm-up is a no-op renewal. Real renewals queue behind it, so its failure is reported like theirs.
    this.#pool = new ConnectionPool(connector, connections, (error) => this.#stalls.renewalFailed(error));
    this.#urgent = this.#family.preparesStatements ? urgent : [];
  }

  get place(): string {
    return this.#connector.source.value;
  }

  query(sql: string, bindings: Bindings, limits: CallLimits): Promise<Reply> {
    return this.#repeat(limits, this.#family.codes.collided, async (opened) => {
      const now = monotonicNow();
      // A connection cannot tell that the server's host has vanished, so keep half of the time for a retry on another
      // one.
      const deadline = Math.min(limits.deadline, now + Math.max(shortestPatience, (limits.deadline - now) / 2));
      const schema = await this.#location.find(opened, deadline);
      const statements = sql.split(";\n").map((one) => this.#bind(opened, one, bindings, schema));
      // Do not pass the abort signal: cancelling a statement that was already sent would destroy the connection.
      const replies = await this.#stalls.watch(opened.connection.runAll(statements, deadline), opened, limits);
      // The warm-up statements can be bound only after the tables have been located.
      if (this.#location.found) this.#pool.warmUp ??= this.#urgent.map((urgent) => this.#bind(opened, ...urgent));
      return replies.at(-1) ?? { rows: [], affected: 0 };
    });
  }

  /** Creates the tables. Concurrent calls with the same statements share one attempt (single-flight). */
  async create(statements: readonly string[], limits: CallLimits): Promise<void> {
    let cause: unknown;
    const late = () =>
      new LockBackendError(`${this.place}: its tables were not created in time`, {
        retryable: true,
        noEffect: true,
        cause,
      });
    for (;;) {
      const others = this.#creating.get(statements);
      if (others === undefined) break;
      try {
        return await withDeadline(() => others, limits.deadline, late, { background: false });
      } catch (error) {
        // A permanent error applies to every call. After a timeout, a call with a later deadline may still succeed.
        if (!isRetryable(error) || monotonicNow() >= limits.deadline) throw error;
        cause = error;
      }
    }
    // Other processes may be creating the tables too, and each waits for the earlier ones, so retry timeouts as well.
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

  /** Runs `work` on a pooled connection. Errors with one of the `codes` are retried with exponential backoff. */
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

  /** Behind a pooler the session keeps the time zone of its previous user, so the statement must not depend on it. */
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
