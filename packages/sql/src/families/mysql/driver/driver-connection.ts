import type { BoundStatement, Reply, Row } from "../../contract/database.js";
import type { DriverConnection } from "../../contract/driver/driver-connection.js";
import { connectionOf, type Done, type MysqlClient, type MysqlDriver, type StreamSetting } from "./mysql2.js";
import { MysqlStream } from "./stream.js";
import { connectionOptions } from "./url-settings.js";

/** A connection of `mysql2`, over a stream that looks at all that the server says. */
export class MysqlDriverConnection implements DriverConnection {
  readonly raw: MysqlClient;
  #stream: MysqlStream | undefined;
  #ended: unknown;
  #terminate: (() => Promise<void>) | undefined;

  constructor(driver: MysqlDriver, settings: object, checksHost: boolean) {
    const { stream: given } = settings as { readonly stream?: StreamSetting };
    const stream: StreamSetting = (options) => {
      const { host = "localhost", port = 3306, socketPath: path, keepAliveInitialDelay = 0 } = options.config;
      const there = typeof given === "function" ? given(options) : given;
      return (this.#stream = new MysqlStream({ host, port: Number(port), path }, keepAliveInitialDelay, there));
    };
    const secure = ({ config }: MysqlClient, done: (error?: unknown) => void) => {
      const securing = this.#stream?.secure(connectionOptions(config.ssl || {}, checksHost));
      // In a new error: the driver writes over its code.
      securing
        ?.then(
          () => done(),
          (cause: Error) => done(new Error(cause.message, { cause })),
        )
        // An error of the log-in, which `done` throws.
        .catch((error: Error) => this.#stream?.destroy(error));
    };
    this.raw = connectionOf(driver, { ...settings, stream }, secure);
    // An error without a listener would end the process.
    this.raw.on("error", (error) => (this.#ended ??= error));
  }

  get backend(): number | null {
    return this.raw.threadId;
  }

  get address(): { readonly host: string; readonly port: number } | undefined {
    return this.#stream?.address;
  }

  get heard(): boolean {
    return this.#stream?.heard === true;
  }

  connect(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.raw.connect((error) => (error ? reject(error) : resolve()));
    });
  }

  async query(statements: readonly BoundStatement[]): Promise<readonly Reply[]> {
    const replies: Reply[] = [];
    for (const statement of statements) replies.push(await this.#run(statement));
    return replies;
  }

  #run({ text: sql, values }: BoundStatement): Promise<Reply> {
    const answered = new Promise<unknown>((resolve, reject) => {
      const done: Done = (error, result) => (error ? reject(error) : resolve(result));
      // The server binds: escaping here would depend on its sql_mode. Some statements cannot be prepared; they bind nothing.
      if (values.length === 0) this.raw.query({ sql }, done);
      else this.raw.execute({ sql }, values, done);
    });
    // Not in `done`, where nobody would catch the error for a number that is none.
    return answered.then(replyOf);
  }

  cancelBy(terminate: () => Promise<void>): void {
    this.#terminate = terminate;
  }

  /** A session that is given up in the middle of a statement would go on until a lock wait of it ends. */
  async cancel(): Promise<void> {
    if (this.#stream !== undefined) this.#stream.guard.isGivenUp = true;
    // If this fails, the server ends the session when its wait for a lock ends.
    await this.#terminate?.().catch(() => {});
  }

  end(): Promise<void> {
    return new Promise((resolve) => this.raw.end(() => resolve()));
  }

  destroy(): void {
    this.raw.destroy();
    // The driver would leave it half open.
    this.#stream?.destroy();
  }

  onEnd(ended: (reason: unknown) => void): void {
    const end = () => ended(this.#ended ?? new Error("the connection ended"));
    this.raw.on("end", end);
    this.raw.on("error", ended);
    // For a reset in the middle of a statement the driver emits nothing: only the statement fails.
    this.#stream?.on("close", end);
  }
}

function replyOf(result: unknown): Reply {
  if (Array.isArray(result)) return { rows: result as Row[], affected: result.length };
  const { affectedRows, insertId } = result as { readonly affectedRows: number; readonly insertId: number | string };
  return { rows: [], affected: affectedRows, insertId: BigInt(insertId) };
}
