import { condaProgram } from "../machine/conda.js";

/** Describes how to find, install and run a backend's server. */
export interface Software {
  readonly backend: Backend;
  /** Candidate names or paths of the program. The first that exists is used. */
  readonly commands: readonly string[];
  /** A different program that may be installed under the same names and must not be mistaken for this one. */
  readonly impostor?: string;
  /** Candidate users to run the server as when the tests run as root. The first that exists is used. */
  readonly users: readonly string[];
  readonly image: string;
  /** The user to run as in a container, for servers that refuse to run as root. Every image has `nobody`. */
  readonly imageUser?: string;
  readonly packages: {
    readonly apt: readonly string[];
    readonly brew: readonly string[];
    /** The conda-forge package, for software that Debian lacks. */
    readonly conda?: string | undefined;
  };
}

/** The backends that the testbed can start. */
export const backends = ["redis", "zookeeper", "postgres", "pgbouncer", "mariadb", "mysql", "mongodb"] as const;
export type Backend = (typeof backends)[number];

/** Returns a backend's software. `DLOCK_BIN_…` overrides the program and `DLOCK_IMAGE_…` overrides the image. */
export function software(backend: Backend): Software {
  switch (backend) {
    case "redis":
      return {
        backend,
        commands: (process.env["DLOCK_BIN_REDIS"] ?? "redis-server,valkey-server").split(","),
        users: ["redis", "valkey", "nobody"],
        image: process.env["DLOCK_IMAGE_REDIS"] ?? "redis:8",
        packages: { apt: ["redis-server"], brew: ["redis"] },
      };
    case "zookeeper":
      return {
        backend,
        commands: (
          process.env["DLOCK_BIN_ZOOKEEPER"] ?? "zkServer.sh,/usr/share/zookeeper/bin/zkServer.sh,zkServer"
        ).split(","),
        users: ["zookeeper", "nobody"],
        image: process.env["DLOCK_IMAGE_ZOOKEEPER"] ?? "zookeeper:latest",
        packages: { apt: ["zookeeper"], brew: ["zookeeper"] },
      };
    case "postgres":
      return {
        backend,
        commands: process.env["DLOCK_BIN_POSTGRES"]?.split(",") ?? [
          "postgres",
          "/usr/lib/postgresql/*/bin/postgres",
          // Homebrew does not put a formula with a version on the PATH. Its folder depends on the processor.
          "/opt/homebrew/opt/*/bin/postgres",
          "/usr/local/opt/*/bin/postgres",
        ],
        users: ["postgres", "nobody"],
        image: process.env["DLOCK_IMAGE_POSTGRES"] ?? "postgres:18",
        imageUser: "nobody",
        packages: { apt: ["postgresql"], brew: ["postgresql@18"] },
      };
    case "pgbouncer":
      return {
        backend,
        commands: (process.env["DLOCK_BIN_PGBOUNCER"] ?? "pgbouncer").split(","),
        users: ["postgres", "nobody"],
        image: process.env["DLOCK_IMAGE_PGBOUNCER"] ?? "edoburu/pgbouncer:latest",
        imageUser: "nobody",
        packages: { apt: ["pgbouncer"], brew: ["pgbouncer"] },
      };
    case "mariadb":
      return {
        backend,
        commands: (process.env["DLOCK_BIN_MARIADB"] ?? "mariadbd").split(","),
        users: ["mysql", "nobody"],
        image: process.env["DLOCK_IMAGE_MARIADB"] ?? "mariadb:12",
        imageUser: "nobody",
        packages: { apt: ["mariadb-server-core", "mariadb-client-core"], brew: ["mariadb"] },
      };
    case "mysql": {
      const chosen = process.env["DLOCK_BIN_MYSQL"]?.split(",");
      return {
        backend,
        commands: chosen ?? ["mysqld", condaProgram("mysql-server", "mysqld")],
        // Debian installs MariaDB's server as `mysqld` too.
        impostor: "mariadbd",
        users: ["mysql", "nobody"],
        image: process.env["DLOCK_IMAGE_MYSQL"] ?? "mysql:9",
        imageUser: "nobody",
        // Installing the package would not provide the program that the variable names.
        packages: { apt: [], brew: ["mysql"], conda: chosen ? undefined : "mysql-server" },
      };
    }
    case "mongodb": {
      const chosen = process.env["DLOCK_BIN_MONGODB"]?.split(",");
      return {
        backend,
        commands: chosen ?? ["mongod", condaProgram("mongodb", "mongod")],
        users: ["mongodb", "nobody"],
        image: process.env["DLOCK_IMAGE_MONGODB"] ?? "mongo:8",
        // Installing the package would not provide the program that the variable names.
        packages: { apt: [], brew: ["mongodb/brew/mongodb-community"], conda: chosen ? undefined : "mongodb" },
      };
    }
  }
}
