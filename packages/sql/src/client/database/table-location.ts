import type { ProviderContext } from "@dlock/core/adapter";
import type { Bindings, BoundStatement } from "../../families/contract/database.js";
import type { Ask, TableSearch } from "../../families/contract/table-place.js";
import type { Opened } from "../connector.js";
import type { ServerSource } from "../server-source.js";
import { bound } from "./bound-statement.js";

interface TableName {
  readonly table: string;
  /** The schema that was asked for, if any. */
  readonly schema: string | undefined;
  readonly emit: ProviderContext["emit"];
}

/**
 * Finds the schema of a provider's tables, on MySQL and MariaDB their database. It is found once, and stands in every statement from then
 * on, whatever role, search path or database a session has when the statement is sent.
 */
export class TableLocation {
  readonly table: string;
  readonly #source: ServerSource;
  readonly #named: string | undefined;
  readonly #emit: ProviderContext["emit"];
  /** The statements of the provider, a few dozen, of which only the values are missing. `names`: the binding of each value. */
  readonly #templates = new Map<string, { readonly text: string; readonly names: readonly string[] }>();
  #known: string | undefined;

  constructor(source: ServerSource, { table, schema, emit }: TableName) {
    this.table = table;
    this.#source = source;
    this.#named = schema === undefined ? undefined : source.family.checkSchema(schema);
    this.#emit = emit;
  }

  /** The schema. Throws unless the tables were prepared. */
  get schema(): string {
    if (this.#known === undefined) throw new Error("unreachable: nobody asks before the tables are there");
    return this.#known;
  }

  /** true: the tables are known to be there. */
  get found(): boolean {
    return this.#known !== undefined;
  }

  /** Returns a statement as the driver takes it. `schema`: that of the table, while it is not known yet. A statement always has bindings of the same names. */
  bind(sql: string, bindings: Bindings, schema: string = this.schema): BoundStatement {
    const template = schema === this.#known ? this.#templates.get(sql) : undefined;
    if (template !== undefined) {
      const values = template.names.map((name) => (name === "schema" ? schema : String(bindings[name])));
      return { text: template.text, values };
    }
    const { text, values, names } = bound(this.#source.family, sql, bindings, schema);
    // The text for a list depends on its length.
    const hasList = Object.values(bindings).some((value) => typeof value === "object");
    if (schema === this.#known && !hasList) this.#templates.set(sql, { text, names });
    return { text, values };
  }

  /**
   * Resolves with the schema, which does not change any more once the table is there. Rejects with `LockConfigError` where another process
   * could find another one.
   */
  async find(opened: Opened, deadline: number): Promise<string> {
    if (this.#known !== undefined) return this.#known;
    const { schema, exists } = await this.#source.family.locate(this.#search(opened, deadline));
    return exists ? (this.#known ??= schema) : schema;
  }

  /** Runs statements that create what is missing, in the schema where the table is or belongs. */
  async create(opened: Opened, statements: readonly string[], deadline: number): Promise<void> {
    const { family } = this.#source;
    const search = this.#search(opened, deadline);
    const statementsIn = (schema: string) => statements.map((sql) => bound(family, sql, {}, schema).text);
    try {
      const schema = await family.createTables(search, statementsIn);
      this.#known ??= schema;
    } catch (error) {
      await search.run("ROLLBACK").catch(() => opened.connection.destroy());
      throw error;
    }
  }

  #search(opened: Opened, deadline: number): TableSearch {
    const { prepare, searchPath } = this.#source;
    return {
      table: this.table,
      named: this.#named,
      known: this.#known,
      searchPath,
      hasOwnPath: prepare !== undefined && opened.isPrepared,
      emit: this.#emit,
      ask: this.askOn(opened, deadline),
      run: (sql) => opened.connection.ask(sql, deadline),
    };
  }

  /** Returns a function that asks the server about anything but the tables. */
  askOn({ connection, direct, dialect }: Opened, deadline: number): Ask {
    const { family } = this.#source;
    return async (sql, bindings) => {
      const { text, values } = bound(family, sql, bindings, "");
      // Some poolers route a client by its first statement: this one has to look like all others.
      const sent = direct ? text : family.session.standalone(dialect, text);
      return (await connection.run(sent, values, deadline)).rows;
    };
  }
}
