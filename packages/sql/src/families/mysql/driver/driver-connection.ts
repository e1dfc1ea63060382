import type { BoundStatement, Reply, Row } from "../../contract/database.js";
import type { DriverConnection } from "../../contract/driver/driver-connection.js";
import type { SocketHooks } from "../../contract/driver/server-driver.js";
import { assertWritable, runUnlessReplica } from "../read-only.js";
import { findPrimaryAtStart } from "../session.js";
import { createConnection, type Done, type MysqlClient, type MysqlDriver, type StreamSetting } from "./mysql2.js";
import { MysqlStream } from "./stream.js";
import { connectionOptions } from "./url-settings.js";

/** A `mysql2` connection that runs over a `MysqlStream`, which validates everything the server sends. */
export class MysqlDriverConnection implements DriverConnection {
  readonly raw: MysqlClient;
  #stream: MysqlStream | undefined;
  #error: unknown;
  /** Whether a statement has found the server writable. It may have been promoted since the session began. */
  #hasSeenPrimary = false;
  #terminate: (() => Promise<void>) | undefined;

  constructor(driver: MysqlDriver, settings: object, checksHost: boolean, { lookUp, onReceive }: SocketHooks = {}) {
    const { stream: streamSetting } = settings as { readonly stream?: StreamSetting };
    const stream: StreamSetting = (options) => {
      const { host = "localhost", port = 3306, socketPath: path, keepAliveInitialDelay = 0 } = options.config;
      const customStream = typeof streamSetting === "function" ? streamSetting(options) : streamSetting;
      const address = { host, port: Number(port), path, lookUp };
      this.#stream = new MysqlStream(address, keepAliveInitialDelay, customStream, onReceive);
      return this.#stream;
    };
    const secure = ({ config }: MysqlClient, done: (error?: unknown) => void) => {
      const securing = this.#stream?.secure(connectionOptions(config.ssl || {}, checksHost));
      securing
        ?.then(
          () => done(),
          // Wrap the error, because the driver overwrites its `code`.
          (cause: Error) => done(new Error(cause.message, { cause })),
        )
        // `done` continues the login synchronously, and can throw.
        .catch((error: Error) => this.#stream?.destroy(error));
    };
    this.raw = createConnection(driver, { ...settings, stream }, secure);
    // An `error` event without a listener would crash the process.
    this.raw.on("error", (error) => {
      this.#error ??= error;
    });
  }

  get connectionId(): number | null {
    return this.raw.threadId;
  }

  get address(): { readonly host: string; readonly port: number } | undefined {
    return this.#stream?.address;
  }

  get hasReceivedData(): boolean {
    return this.#stream?.hasReceivedData === true;
  }

  connect(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.raw.connect((error) => (error ? reject(error) : resolve()));
    });
  }

  async query(statements: readonly BoundStatement[]): Promise<readonly Reply[]> {
    const replies: Reply[] = [];
    for (const statement of statements) replies.push(await this.#runGuarded(statement));
    return replies;
  }

  #runGuarded(statement: BoundStatement): Promise<Reply> {
    if (!statement.text.includes(assertWritable)) return this.#run(statement);
    const query = async (text: string) => (await this.#run({ text, values: [] })).rows;
    return runUnlessReplica(statement.text, {
      run: async (text) => {
        const reply = await this.#run({ text, values: statement.values });
        // A statement that matched no row may not have evaluated the condition.
        this.#hasSeenPrimary ||= text === statement.text && reply.affected > 0;
        return reply;
      },
      query,
      wasPrimary: async () => this.#hasSeenPrimary || (await query(findPrimaryAtStart)).length > 0,
    });
  }

  #run({ text: sql, values }: BoundStatement): Promise<Reply> {
    const response = new Promise<unknown>((resolve, reject) => {
      const done: Done = (error, result) => (error ? reject(error) : resolve(result));
      // Let the server bind the values, because client-side escaping would depend on its sql_mode. Statements without
      // values are sent as plain queries, since some of them cannot be prepared.
      if (values.length === 0) this.raw.query({ sql }, done);
      else this.raw.execute({ sql }, values, done);
    });
    // Convert the result outside `done`. `replyOf` throws on a malformed number, and nothing would catch that there.
    return response.then(replyOf);
  }

  setTerminator(terminate: () => Promise<void>): void {
    this.#terminate = terminate;
  }

  /** Kills the session. Otherwise, an abandoned statement would keep running until its lock wait timed out. */
  async cancel(): Promise<void> {
    if (this.#stream !== undefined) this.#stream.guard.abandon();
    // If the kill fails, the server still ends the session once the lock wait is over.
    await this.#terminate?.().catch(() => {});
  }

  end(): Promise<void> {
    return new Promise((resolve) => this.raw.end(() => resolve()));
  }

  destroy(): void {
    this.raw.destroy();
    // The driver would leave the socket half open.
    this.#stream?.destroy();
  }

  onEnd(listener: (reason: unknown) => void): void {
    const end = () => listener(this.#error ?? new Error("the connection ended"));
    this.raw.on("end", end);
    this.raw.on("error", listener);
    // If the connection is reset during a statement, the driver fails that statement but emits no event.
    this.#stream?.on("close", end);
  }
}

function replyOf(result: unknown): Reply {
  // A compound statement returns its result set, followed by its status.
  if (Array.isArray(result) && Array.isArray(result[0])) {
    return { rows: result[0] as Row[], affected: result[0].length };
  }
  if (Array.isArray(result)) return { rows: result as Row[], affected: result.length };
  const { affectedRows, insertId } = result as { readonly affectedRows: number; readonly insertId: number | string };
  return { rows: [], affected: affectedRows, insertId: BigInt(insertId) };
}
