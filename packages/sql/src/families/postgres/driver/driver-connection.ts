import type { ConnectionOptions } from "node:tls";
import { LockConfigError } from "@dlock/core";
import { delay } from "@dlock/core/adapter";
import type { BoundStatement, Reply } from "../../contract/database.js";
import { codeOf } from "../../transport/error-code.js";
import type { DriverConnection } from "../../contract/driver/driver-connection.js";
import type { PgClient, PgDriver, PgResult, StreamSetting } from "./pg.js";
import { PostgresReplyGuard } from "./reply-guard.js";
import { openSocket, type PostgresAddress } from "./socket.js";
import { StatementBatch, StatementNames } from "./statement-batch.js";
import { PostgresStream } from "./stream.js";

interface OwnSettings {
  /** That of a knex of the application. */
  readonly stream?: StreamSetting;
  readonly mustBind?: boolean;
  /** That of a URL. It does not depend on the version of the driver, which knows nothing of the TLS here. */
  readonly directTls?: boolean;
}

/** Leaves values as the server wrote them: the application's parsers commonly turn bigints into numbers. */
const types = { getTypeParser: () => (text: unknown) => text };
/** The number of a cancel request in the protocol of PostgreSQL. */
const cancelRequest = 80877102;
/** SQLSTATEs: somebody has changed the type of a column, or deallocated what was prepared. */
const staleStatement: readonly unknown[] = ["0A000", "26000"];
/** ms that a cancel request may take. */
const cancelTimeout = 1_000;

const quotedOrPlaceholder = /"[^"]*"|'[^']*'|\$(\d+)/g;

const ignore = (): void => {};

/** A connection of `pg`, over a stream that looks at all that the server says. */
export class PostgresDriverConnection implements DriverConnection {
  readonly raw: PgClient;
  readonly #stream: PostgresStream;
  readonly #address: PostgresAddress;
  /** true: a knex of the application has one socket, and no other can be made. */
  readonly #single: boolean;
  #names: StatementNames | undefined;
  #sendsText = false;
  #ended: unknown;
  /** The answer to the last statements. */
  #answer: Promise<unknown> = Promise.resolve();

  constructor(driver: PgDriver, settings: object, name?: string) {
    const { stream, mustBind = false, directTls } = settings as OwnSettings;
    this.#stream = new PostgresStream(new PostgresReplyGuard(mustBind));
    this.raw = new driver.Client({ ...settings, stream: this.#stream });
    const { host, port, ssl, sslNegotiation, enableChannelBinding } = this.raw;
    if (mustBind && !enableChannelBinding) {
      throw new LockConfigError("channel_binding", "require", "pg 8.14 or later beside it: npm install pg@latest");
    }
    const dial = stream && (() => (typeof stream === "function" ? stream(settings) : stream));
    this.#single = typeof stream === "object";
    this.#address = { host, port, tls: tlsOf(ssl), direct: directTls ?? sslNegotiation === "direct", dial };
    this.#stream.address = this.#address;
    // The stream sees to it: what the driver asks and hears in clear would not be looked at.
    this.raw.ssl = false;
    this.raw.connection.ssl = false;
    // Each call has a deadline of its own. That of the application would end waits, and with them the connection.
    this.raw.connectionParameters.query_timeout = 0;
    if (name !== undefined) this.raw.connectionParameters.application_name = name;
    // An error without a listener would end the process.
    this.raw.on("error", (error) => (this.#ended ??= error));
  }

  get backend(): number | null {
    return this.#stream.guard.backendKey?.readInt32BE(0) ?? null;
  }

  get address(): { readonly host: string; readonly port: number } | undefined {
    const { host, port, dial } = this.#address;
    return dial || host.startsWith("/") ? undefined : { host, port };
  }

  get localAddress(): string | undefined {
    return this.#stream.localAddress;
  }

  get heard(): boolean {
    return this.#stream.heard;
  }

  async connect(): Promise<void> {
    await this.raw.connect();
    this.#stream.guard.checkBinding();
  }

  prepareByName(): void {
    this.#names = new StatementNames();
  }

  sendAsText(): void {
    this.#sendsText = true;
  }

  query(statements: readonly BoundStatement[]): Promise<readonly Reply[]> {
    return (this.#answer = this.#query(statements));
  }

  async #query(statements: readonly BoundStatement[]): Promise<readonly Reply[]> {
    const [first] = statements;
    // Without values the text may be several statements, in one transaction.
    if (first?.values.length === 0 && statements.length === 1) return [await this.#runText(first.text)];
    if (this.#sendsText) return this.#runInline(statements);
    try {
      return await this.#runBatch(statements);
    } catch (error) {
      if (this.#names === undefined || !staleStatement.includes(codeOf(error))) throw error;
      // It was refused before it began.
      this.#names = undefined;
      if (statements.length > 1) await this.#runText("ROLLBACK");
      return await this.#runBatch(statements);
    }
  }

  async #runText(text: string): Promise<Reply> {
    return replyOf(await this.raw.query({ text, types }));
  }

  /** PGlite's socket server mixes the messages of its clients, so values that are sent apart may be bound to the statement of another client. */
  async #runInline(statements: readonly BoundStatement[]): Promise<readonly Reply[]> {
    const inline = ({ text, values }: BoundStatement): string =>
      text.replaceAll(quotedOrPlaceholder, (found, index?: string) =>
        index === undefined ? found : this.raw.escapeLiteral(String(values[Number(index) - 1])),
      );
    const results = await this.raw.query({ text: statements.map(inline).join(";\n"), types });
    return [results].flat().map(replyOf);
  }

  #runBatch(statements: readonly BoundStatement[]): Promise<readonly Reply[]> {
    return new Promise((resolve, reject) => {
      const answered: StatementBatch["callback"] = (error, replies) =>
        error ? reject(error as Error) : resolve(replies);
      this.raw.query(new StatementBatch(statements, this.#names, answered));
    });
  }

  /**
   * Sends a cancel request, which needs the key of the session and no log-in. Over TLS if the connection is: whoever reads the key could
   * use it.
   */
  async cancel(): Promise<void> {
    const { backendKey } = this.#stream.guard;
    if (backendKey === undefined || this.#single) return;
    const packet = Buffer.concat([Buffer.alloc(8), backendKey]);
    packet.writeInt32BE(packet.length, 0);
    packet.writeInt32BE(cancelRequest, 4);
    try {
      const socket = await openSocket(this.#address, AbortSignal.timeout(cancelTimeout));
      // The server answers by closing; a pooler would not even look if we closed first.
      await new Promise((resolve) => socket.once("close", resolve).resume().write(packet));
      // Only now it tells the session. If the client were gone before that, the log would have a FATAL.
      const heard = this.#answer.then(ignore, ignore);
      await Promise.race([heard, delay(cancelTimeout, { background: true })]);
    } catch {
      // The server ends what runs there when it notices that nobody listens.
    }
  }

  end(): Promise<void> {
    return this.raw.end();
  }

  destroy(): void {
    this.#stream.destroy();
  }

  onEnd(ended: (reason: unknown) => void): void {
    this.raw.on("end", () => ended(this.#ended ?? new Error("the connection ended")));
    this.raw.on("error", ended);
  }

  onNotification(listener: (channel: string, payload: string) => void): void {
    this.raw.on("notification", ({ channel, payload = "" }) => listener(channel, payload));
  }
}

function replyOf(result: PgResult | PgResult[]): Reply {
  const last = Array.isArray(result) ? result.at(-1) : result;
  return { rows: last?.rows ?? [], affected: last?.rowCount ?? 0 };
}

function tlsOf(ssl: unknown): ConnectionOptions | undefined {
  if (!ssl) return undefined;
  if (typeof ssl !== "object") return {};
  // The driver hides it from enumeration.
  return { ...ssl, ...("key" in ssl ? { key: ssl.key as string } : {}) };
}
