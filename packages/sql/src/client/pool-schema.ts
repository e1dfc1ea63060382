/** Declared here, because the driver's types would make the public declarations depend on Node's. */
interface ListenedPool {
  readonly options: Readonly<Record<string, unknown>>;
  listeners?(event: "connect"): readonly ((client: unknown) => unknown)[];
}

interface QueryClient {
  query(sql: string): Promise<{ readonly rows: readonly Readonly<Record<string, unknown>>[] }>;
}

/** Returns Prisma's `?schema=` from the settings of a pool. pg ignores it, but `createLocks` reads it in the same URL. */
export function schemaInUrl({ connectionString }: { readonly connectionString?: unknown }): string | undefined {
  const [, query] = /\?([^#]*)/.exec(typeof connectionString === "string" ? connectionString : "") ?? [];
  return new URLSearchParams(query).get("schema") || undefined;
}

/** The `connect` listeners of a pool of pg, which may select the schema. They may be added at any time. */
export class ConnectListeners {
  readonly #pool: ListenedPool;
  #pathBefore: string | undefined;

  constructor(pool: ListenedPool) {
    this.#pool = pool;
  }

  get isEmpty(): boolean {
    return this.#all.length === 0;
  }

  /** The search path that the pool's `onConnect` had set before the listeners ran, if it has that hook. */
  get pathBefore(): string | undefined {
    return this.#pathBefore;
  }

  async run(client: unknown): Promise<void> {
    if (this.isEmpty) return;
    if (this.#pathBefore === undefined && typeof this.#pool.options["onConnect"] === "function") {
      const { rows } = await (client as QueryClient).query("SHOW search_path");
      this.#pathBefore = String(rows[0]?.["search_path"]);
    }
    for (const listener of this.#all) await listener.call(this.#pool, client);
  }

  get #all(): readonly ((client: unknown) => unknown)[] {
    return this.#pool.listeners?.("connect") ?? [];
  }
}
