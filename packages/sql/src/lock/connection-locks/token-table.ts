import { type FencingToken, type HolderStatus } from "@dlock/core";
import { defaultBackendTimeout, monotonicNow, tokenTime } from "@dlock/core/adapter";
import type { Bindings, CallLimits, Reply, Row } from "../../families/contract/database.js";
import type { ServerFamily } from "../../families/contract/server-family.js";
import type { RunStatement, ServerLeaseStatements } from "../../families/contract/statements/leases.js";
import type { OwnTable } from "../../families/contract/statements/own-table.js";
import { ServerDatabase } from "../../client/database/server-database.js";
import type { TableLocation } from "../../client/database/table-location.js";
import { textOf } from "../leases/column-text.js";
import { LeaseTable } from "../leases/lease-table.js";
import type { Connector } from "../../client/connector.js";
import { storedKey } from "../../families/tables/stored-key.js";
import { hasCode } from "../../families/transport/error-code.js";
import type { LockStep, WantedLock } from "./lock-primitive.js";

/** Statements beside the locks are few and short. */
const connections = 2;

type TokenRequest = Pick<WantedLock, "key" | "claim" | "owner">;

/** The table of leases, as a counter of tokens for locks that do not live in it. */
export class TokenTable {
  readonly family: ServerFamily;
  readonly leases: LeaseTable;
  readonly #location: TableLocation;
  readonly #database: ServerDatabase;
  readonly statements: ServerLeaseStatements;
  readonly #besides: readonly OwnTable[];
  #ready = false;

  /** `besides`: tables that the locks need beside that of the leases. */
  constructor(connector: Connector, location: TableLocation, besides: readonly OwnTable[] = []) {
    const { table } = location;
    this.family = connector.source.family;
    this.#location = location;
    this.#database = new ServerDatabase(connector, location, connections);
    this.statements = this.family.leases(table);
    this.leases = new LeaseTable(this.#database, this.statements, table);
    this.#besides = besides;
  }

  /** Creates the tables that are missing. */
  async create(limits: CallLimits): Promise<void> {
    await this.leases.table.create(limits);
    this.#ready = false;
    await this.prepare(limits);
  }

  /** Resolves when the tables are there; asks only if that is not known. */
  async prepare(limits: CallLimits): Promise<void> {
    if (this.#ready) return;
    await this.leases.table.prepare(limits);
    for (const { name, schema } of this.#besides) {
      await this.leases.table.ensure({ schema, exists: this.family.leases(name).exists }, limits);
    }
    this.#ready = true;
  }

  /** Has the next `prepare` look again, if an error says that a table is missing. */
  doubt(error: unknown): void {
    if (this.#database.isMissingTable(error)) this.#ready = false;
  }

  /** Runs an autocommit statement beside the locks. */
  query(sql: string, bindings: Bindings, deadline: number): Promise<Reply> {
    return this.#withTables(() => this.#database.query(sql, bindings, { deadline }), deadline);
  }

  /** Resolves with the next token, committed at once: counted in the transaction of the lock, it would be given again after a rollback. */
  nextToken(wanted: TokenRequest, deadline: number): Promise<FencingToken> {
    return this.#next((sql, bindings) => this.#database.query(sql, bindings, { deadline }), wanted, deadline);
  }

  /** Resolves with the next token, counted on the session of the lock. */
  nextTokenOn(step: LockStep): Promise<FencingToken> {
    return this.#next((sql) => this.runOn(step, sql), step.wanted, step.deadline);
  }

  /** Returns the token in the answer of a statement that takes a lock and counts; `undefined`: the lock was not free. */
  countedIn(row: Row | undefined, key: string): FencingToken | undefined {
    if (row?.["taken"] !== "t") return undefined;
    if (row["token"] === null) throw this.leases.corrupt(key, "version");
    return BigInt(textOf(row["token"]));
  }

  /** Returns true if a statement ended because it had waited for a lock of the server for as long as it may. */
  isLockTimeout(error: unknown): boolean {
    return hasCode(error, this.family.codes.lockTimeout);
  }

  /** Runs a statement about the wanted lock on its session. */
  runOn({ session, wanted, deadline, signal }: LockStep, sql: string): Promise<Reply> {
    const { text, values } = this.#location.bind(sql, bindingsOf(wanted));
    return session.run(text, values, deadline, signal);
  }

  /** Runs statements with the same bindings on the session of a lock, as `Connection.runAll` does. They may begin a transaction. */
  runAllOn(
    step: LockStep,
    statements: readonly string[],
    bindings: Bindings = bindingsOf(step.wanted),
  ): Promise<readonly Reply[]> {
    const { session, deadline, signal } = step;
    let failed = false;
    return this.#withTables(async () => {
      if (failed) await session.run("ROLLBACK", [], deadline, signal);
      failed = true;
      const bound = statements.map((sql) => this.#location.bind(sql, bindings));
      return session.runAll(bound, deadline, signal);
    }, deadline);
  }

  /**
   * Makes every later token exceed the floor. For a claim that holds, whoever has the last token: a claim that died may have
   * got one late. The row then stays for another day at least.
   */
  async raise(wanted: TokenRequest, floor: FencingToken): Promise<void> {
    const bindings = { key: storedKey(wanted.key), floor: String(floor) };
    const raise = () => this.query(this.statements.raiseAny, bindings, defaultDeadline());
    if ((await raise()).affected > 0) return;
    // Tidied away during a hold of days.
    await this.nextToken(wanted, defaultDeadline());
    await raise();
  }

  /** Resolves with the owner of the last token, who is the holder if somebody has the lock alone. */
  async lastTokenOwner(key: string): Promise<HolderStatus | undefined> {
    const [row] = (await this.query(this.statements.last, { key: storedKey(key) }, defaultDeadline())).rows;
    if (row === undefined) return undefined;
    const fencingToken = this.leases.tokenIn(row["token"], key);
    return { owner: String(row["owner"]), mode: "exclusive", fencingToken, since: tokenTime(fencingToken) };
  }

  #next(run: RunStatement, { key, claim, owner }: TokenRequest, deadline: number): Promise<FencingToken> {
    return this.#withTables(async () => {
      const token = await this.statements.nextToken(run, { key: storedKey(key), claim, owner });
      if (token === undefined) throw this.leases.corrupt(key, "version");
      return token;
    }, deadline);
  }

  /** Creates the tables when they turn out to be missing: a server may be another one, or empty, after its restart. */
  async #withTables<Value>(work: () => Promise<Value>, deadline: number): Promise<Value> {
    if (!this.#ready) await this.prepare({ deadline });
    try {
      return await work();
    } catch (error) {
      if (!this.#database.isMissingTable(error)) throw this.leases.table.explain(error);
      await this.create({ deadline });
      return await work();
    }
  }
}

/** Returns all that a statement may name of a lock. */
export function bindingsOf({ id, key, claim, owner }: Omit<WantedLock, "mode">): Bindings {
  return { id, gate: id, key: storedKey(key), claim, owner };
}

/** Monotonic ms until which a call without a deadline of its own waits: as long as core waits for a backend by default. */
export function defaultDeadline(): number {
  return monotonicNow() + defaultBackendTimeout;
}
