interface Application {
  readonly user: string;
  readonly database: number;
  /** The databases to search for locks: the application's, and database 0, where a missed SELECT would put them. */
  readonly databases: readonly number[];
  /** The server configuration. It recreates the user, with all permissions, after every restart. */
  readonly config: Readonly<Record<"user", readonly string[]>>;
  readonly password: string;
  /** Adds the application's user and database to a URL, but not its password. */
  url(servers: string): string;
}

const [user, password, database] = ["app", "secret", 3];

/** The workers' user and database. Both differ from the defaults, so that a missed AUTH or SELECT is noticed. */
export const application: Application = {
  user,
  password,
  database,
  databases: [0, database],
  config: { user: [user, "on", `>${password}`, "~*", "&*", "+@all"] },
  url: (servers) => `${servers.replace("://", `://${user}@`)}/${database}`,
};

/** The values of the `driver` option. */
export const redisDrivers: readonly string[] = ["ioredis", "node-redis"];

/**
 * The longest time that a process needs to subscribe after its first wait. Until then, its claims get no queue entry.
 */
export const maxSubscribeMs = 1_000;
