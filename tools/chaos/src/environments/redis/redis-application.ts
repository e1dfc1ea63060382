interface Application {
  readonly user: string;
  readonly database: number;
  /** The databases in which locks may be found: that of the application, and the one in which they must not be. */
  readonly databases: readonly number[];
  /** Configuration of the server. The user has all rights and exists again after every start. */
  readonly config: Readonly<Record<"user", readonly string[]>>;
  readonly password: string;
  /** Returns the URL of one or several servers for the application, without the password. */
  url(servers: string): string;
}

const [user, password, database] = ["app", "secret", 3];

/** The user and the database of the workers. Both differ from those that a new connection has, so a forgotten login or SELECT shows. */
export const application: Application = {
  user,
  password,
  database,
  databases: [0, database],
  config: { user: [user, "on", `>${password}`, "~*", "&*", "+@all"] },
  url: (servers) => `${servers.replace("://", `://${user}@`)}/${database}`,
};

/** The values of the option `driver`. */
export const redisDrivers: readonly string[] = ["ioredis", "node-redis"];

/** Time in ms that a process needs, at most, to subscribe after its first wait. Before that, its claims get no place in the queue. */
export const untilListening = 1_000;
