import type { Row } from "./database.js";
import type { Codes } from "./failure-codes.js";

/** The server behind a connection. MariaDB and MySQL are one family and two dialects. */
export type ServerDialect = "postgres" | "mysql" | "mariadb";

/** ms that a blocking wait for a lock lasts before it is begun anew: until then nobody would notice that the link is dead. */
export const waitSlice = 5_000;

/** Resolves with the rows of a statement without values, on a connection that was just opened. */
export type AskSession = (sql: string) => Promise<readonly Row[]>;

/** Settings for a session that was opened. */
export interface SessionSettings {
  /** ms without a statement after which the server ends the session, whatever it holds; default: it does not. */
  readonly idle?: number | undefined;
  /** ms a statement waits for a lock at the server; default 1 000. */
  readonly lockWait?: number | undefined;
  /** true: the session is of use only if no other client gets it. */
  readonly alone?: boolean | undefined;
  /** true: the session holds locks, so that it may have to be terminated from another one. */
  readonly holdsLocks?: boolean | undefined;
}

/** The server of a session. */
export interface ServerVersion {
  readonly dialect: ServerDialect;
  /** major * 10 000 + minor * 100 + patch; PostgreSQL: as server_version_num. */
  readonly version: number;
}

/** Names one session at its server, so that another connection can end it. */
export interface SessionId {
  /** The server's number of the session. */
  readonly backend: string;
  /** Tells the session from a later one that has the same number. */
  readonly mark: string;
  /** MySQL and MariaDB: the table that shows the session. */
  readonly list?: string | undefined;
}

/** A session, as its server describes it. */
export interface SessionIdentity extends ServerVersion {
  readonly id: SessionId;
  /** PostgreSQL: the address and port from which the server sees the connection come. */
  readonly client?: string | undefined;
  /** true: the server has one session for all its clients, as PGlite does. */
  readonly isShared?: boolean | undefined;
}

/** The statements of one family of servers about sessions. */
export interface SessionStatements {
  /** Resolves with the server and the session. Rejects with `LockConfigError` for a database that cannot keep keys apart. */
  identify(ask: AskSession): Promise<SessionIdentity>;
  /**
   * Resolves with true if a pooler answers that passes the session numbers of its server on, so that they do not reveal it. May leave an
   * error in the log of a server that has no such pooler.
   */
  hasHiddenPooler?(ask: AskSession): Promise<boolean>;
  /** Asks for the `name` with which a session began. Left out: the numbers of sessions tell whose they are. */
  readonly nameAtStart?: string | undefined;
  /** Returns the statements that end a session from another one: the first one counts what is `left_over`, the other one ends it. */
  end(id: SessionId): readonly [string, string];
  /** ms in which a session that was given up ends by itself, without an error in the log of the server. */
  readonly endsWithin: number;
  /** Asks whether the session is alive. The columns are 1 if its server takes writes (`writes`), and if it did when the session began (`wrote`). */
  readonly heartbeat: string;
  /** `end` could not look at the list of sessions for now. */
  readonly unlisted: Codes;
  /** `end` found no such session. */
  readonly unknownSession: Codes;
  /** Returns one text that sets everything. */
  set(settings: SessionSettings, server: ServerVersion): string;
  /** Returns statements that may be refused without harm. */
  attempt(server: ServerVersion): readonly string[];
  /** A pooler lends one session to several clients: what a knex of the application sets in it would stay for strangers. */
  readonly isLentByPoolers: boolean;
  /** Statements for a session behind a proxy or pooler, in place of `set`. */
  readonly proxied: readonly string[];
  /** The server counts the time of an idle session in seconds. */
  readonly countsSeconds: boolean;
  /** Returns a statement as it has to be sent in a session in which nothing was set, behind a pooler. */
  standalone(dialect: ServerDialect, statement: string): string;
  /** The oldest versions: for leases, and for locks that live by a session, which an older server could not end when it stands still. */
  readonly oldest: Readonly<Partial<Record<ServerDialect, Readonly<Record<"leases" | "sessions", OldestVersion>>>>>;
}

/** A version as `ServerVersion` has it, and its name for people. */
interface OldestVersion {
  readonly version: number;
  readonly name: string;
}
