import { createHash } from "node:crypto";
import type { BoundStatement, Reply, Row } from "../../contract/database.js";
import { ProtocolError } from "../../transport/protocol-error.js";
import type { PgConnection, PgQuery } from "./pg.js";

/**
 * The message Sync. `connection.sync()` of pg 8.2.0 sends a Flush behind it, which stops the server's timers for an idle session: the locks
 * of a process that stands still would never end.
 */
const sync = Buffer.from("S\0\0\0\x04", "latin1");
/** Each keeps a plan in the memory of the server, some ten kB. A provider has about twenty statements. */
const most = 64;

/** The name that a connection has for a text. */
interface StatementName {
  readonly name: string;
  /** true: the server knows the statement by it. */
  isPrepared: boolean;
}

/**
 * The names of the statements that one connection has prepared, so that the server parses and plans them once. Only those that come a second
 * time get one, and never more than `most`.
 */
export class StatementNames {
  readonly #names = new Map<string, StatementName | undefined>();
  #count = 0;

  /** Returns the name to send a text with; `undefined`: it is sent without. */
  of(text: string): StatementName | undefined {
    const known = this.#names.get(text);
    if (known !== undefined || this.#count === most) return known;
    if (!this.#names.has(text)) return void this.#names.set(text, undefined);
    this.#count += 1;
    // By its text: behind something that moves clients between connections, a name must not mean another statement.
    const name = `dlock_${createHash("sha256").update(text).digest("hex").slice(0, 32)}`;
    const added = { name, isPrepared: false };
    this.#names.set(text, added);
    return added;
  }
}

/** Statements that are sent together. `pg` runs it like a query of its own, and calls its methods as the answers come. */
export class StatementBatch implements PgQuery {
  /** Is called once, with an error or with the reply to each statement. */
  callback: PgQuery["callback"];
  readonly #statements: readonly BoundStatement[];
  readonly #names: StatementNames | undefined;
  /** Names that the server will know after this. */
  readonly #preparing: StatementName[] = [];
  readonly #replies: Reply[] = [];
  #columns: readonly string[] = [];
  #rows: Row[] = [];

  constructor(
    statements: readonly BoundStatement[],
    names: StatementNames | undefined,
    callback: StatementBatch["callback"],
  ) {
    this.#statements = statements;
    this.#names = names;
    this.callback = callback;
  }

  submit(connection: PgConnection): void {
    connection.stream.cork();
    for (const { text, values } of this.#statements) {
      const known = this.#names?.of(text);
      if (known === undefined) connection.parse({ text });
      else if (!known.isPrepared) {
        // A batch that failed may have come as far as preparing it.
        connection.close({ type: "S", name: known.name });
        connection.parse({ name: known.name, text });
        this.#preparing.push(known);
      }
      connection.bind({ statement: known?.name, values });
      connection.describe({ type: "P" });
      connection.execute({});
    }
    // The server skips all that stands between a failed statement and this.
    connection.stream.write(sync);
    connection.stream.uncork();
  }

  handleRowDescription({ fields }: { readonly fields: readonly { readonly name: string }[] }): void {
    this.#columns = fields.map(({ name }) => name);
  }

  handleDataRow({ fields }: { readonly fields: readonly unknown[] }): void {
    const row: Record<string, unknown> = {};
    this.#columns.forEach((name, place) => (row[name] = fields[place]));
    this.#rows.push(row);
  }

  /** `text` is as `INSERT 0 1`. */
  handleCommandComplete({ text }: { readonly text: string }): void {
    this.#replies.push({ rows: this.#rows, affected: Number(text.slice(text.lastIndexOf(" ") + 1)) || 0 });
    this.#rows = [];
  }

  handleReadyForQuery(): void {
    const [answered, asked] = [this.#replies.length, this.#statements.length];
    // The last reply may then be that to another statement than the last one.
    if (answered !== asked) return this.callback(new ProtocolError(`${answered} answers to ${asked} statements`), []);
    for (const name of this.#preparing) name.isPrepared = true;
    this.callback(undefined, this.#replies);
  }

  handleError(error: unknown): void {
    this.callback(error, []);
  }
}
