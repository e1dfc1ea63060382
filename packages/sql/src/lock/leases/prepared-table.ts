import { LockConfigError } from "@dlock/core";
import { monotonicNow, ServerClock } from "@dlock/core/adapter";
import type { Bindings, CallLimits, Database, Reply, Row } from "../../families/contract/database.js";
import type { LeaseStatements, RunStatement } from "../../families/contract/statements/leases.js";

type CreatedTable = Pick<LeaseStatements, "exists" | "schema">;

/**
 * A table of leases that is there when a statement is sent: it is created when it is missing, and refused when it is not one of dlock's.
 */
export class PreparedTable {
  readonly name: string;
  readonly statements: LeaseStatements;
  readonly clock: ServerClock = new ServerClock();
  readonly #database: Database;
  #ready = false;
  #found: Row | undefined;

  constructor(database: Database, statements: LeaseStatements, name: string) {
    this.#database = database;
    this.statements = statements;
    this.name = name;
  }

  /** What `exists` found when the table was prepared. */
  get found(): Row | undefined {
    return this.#found;
  }

  /** Creates the table if it is missing. Rejects with `LockConfigError` if this release does not understand it. */
  async create(limits: CallLimits): Promise<void> {
    this.#found = await this.#ensure(this.statements, limits);
    if (await this.#hasLayout(limits)) return;
    // Somebody has emptied it.
    await this.#explained(this.statements.mark, limits);
    await this.#hasLayout(limits);
  }

  /** Creates another table beside this one, if it is missing. Resolves with what `exists` finds. */
  async ensure(table: CreatedTable, limits: CallLimits): Promise<Row | undefined> {
    await this.prepare(limits);
    return this.#ensure(table, limits);
  }

  /** Resolves when the table is there. Asks the database only if that is not known. */
  async prepare(limits: CallLimits): Promise<void> {
    if (this.#ready) return;
    await this.create(limits);
    await this.#database.settle?.(limits);
    await this.sweep();
    this.#ready = true;
  }

  /** Resolves when the database has answered and the table is there, whatever was known before. */
  async reach(limits: CallLimits): Promise<void> {
    this.#ready = false;
    await this.prepare(limits);
  }

  /** Runs one statement on tables that are there. */
  query(sql: string, bindings: Bindings, limits: CallLimits): Promise<Reply> {
    return this.use(limits, (run) => run(sql, bindings));
  }

  /** Runs the statements of one step on tables that are there. If one is missing, `create` makes what belongs beside this one, and the step begins again. */
  async use<Value>(
    limits: CallLimits,
    step: (run: RunStatement) => Promise<Value>,
    create?: () => Promise<void>,
  ): Promise<Value> {
    for (;;) {
      await this.prepare(limits);
      try {
        return await step((sql, bindings) => this.#database.query(sql, bindings, limits));
      } catch (error) {
        if (!this.#database.isMissingTable(error)) throw this.explain(error);
        // It is made anew: it may be gone with the file it was in, or this is another server.
        this.#ready = false;
        await create?.();
      }
    }
  }

  /** Returns the error to reject with: `LockConfigError` where the table has other columns than dlock's. */
  explain(error: unknown): unknown {
    if (!this.#database.isForeignTable(error)) return error;
    const accepted = `a table of dlock's, with columns as schema() makes them, or a name that is free in ${this.#database.place}`;
    return new LockConfigError("table", this.name, accepted, undefined, error);
  }

  close(): Promise<void> {
    return this.#database.close();
  }

  /** Deletes old rows: nothing depends on it. Never rejects. */
  async sweep(): Promise<void> {
    const deadline = monotonicNow() + this.statements.sweepFor;
    await this.#database.query(this.statements.sweep, {}, { deadline }).catch(() => {});
  }

  /** Looks first: PostgreSQL and MySQL refuse the statement to whoever has no right to create anything, even where the table is there. */
  async #ensure({ exists, schema }: CreatedTable, limits: CallLimits): Promise<Row | undefined> {
    const [found] = (await this.#database.query(exists, {}, limits)).rows;
    if (found !== undefined) return found;
    if (this.#database.create) await this.#database.create(schema, limits);
    // All at once: a table that is there has all that belongs to it.
    else await this.#database.query(schema.join(";\n"), {}, limits);
    // The first release may have been faster, with a column of its own.
    return (await this.#database.query(exists, {}, limits)).rows[0];
  }

  /**
   * Resolves with false if the table does not say which layout it has. Rejects with `LockConfigError` for the layout of another release.
   */
  async #hasLayout(limits: CallLimits): Promise<boolean> {
    const askedAt = monotonicNow();
    const [row] = (await this.#explained(this.statements.look, limits)).rows;
    if (row === undefined) return false;
    if (row["clock"] !== undefined) this.clock.learn(Number(row["clock"]), askedAt);
    const [found, { layout }] = [Number(row["layout"]), this.statements];
    if (found === layout) return true;
    const accepted = `a table of layout ${layout}, or a release of @dlock/sql that knows layout ${found}, which it has in ${this.#database.place}`;
    throw new LockConfigError("table", this.name, accepted);
  }

  #explained(sql: string, limits: CallLimits): Promise<Reply> {
    return this.#database.query(sql, {}, limits).catch((error: unknown) => Promise.reject(this.explain(error)));
  }
}
