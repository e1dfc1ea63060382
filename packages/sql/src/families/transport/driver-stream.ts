import { Socket } from "node:net";
import { Duplex } from "node:stream";
import { onAbort } from "@dlock/core/adapter";
import { ProtocolError } from "./error-code.js";

type Done = (error?: Error | null) => void;

/** Inspects all traffic on one connection. If a guard throws, the connection is destroyed. */
interface StreamGuard {
  /** Receives complete messages just before they are sent. */
  onSend(sent: Buffer): void;
  /** Validates incoming data and returns the part that may be passed to the driver. */
  onReceive(received: Buffer): Buffer;
}

/**
 * A stream that the driver uses as its socket. The guard validates incoming data before the driver sees it. If the
 * driver throws while parsing a reply, only this connection is destroyed, instead of the process crashing.
 */
export class DriverStream<Guard extends StreamGuard> extends Duplex {
  readonly guard: Guard;
  /** Whether the server has sent any data, including during TLS negotiation before a socket was attached. */
  hasReceivedData = false;
  readonly #onReceive: (() => void) | undefined;
  readonly #destroyController = new AbortController();
  #socket: Duplex | undefined;

  constructor(guard: Guard, onReceive?: () => void) {
    super({ allowHalfOpen: false });
    this.guard = guard;
    this.#onReceive = onReceive;
  }

  protected recordReceived(): void {
    this.hasReceivedData = true;
    this.#onReceive?.();
  }

  protected get destroySignal(): AbortSignal {
    return this.#destroyController.signal;
  }

  /** Starts sending and receiving through `socket`. */
  protected attach(socket: Duplex): void {
    this.#socket = socket;
    // Only pending calls should keep the process alive, not idle connections.
    if (socket instanceof Socket) {
      socket.unref();
      // If the host's first address fails, Node retries with a new handle, which must be unreferenced too.
      socket.once("connect", () => socket.unref());
    }
    onAbort(this.destroySignal, () => socket.destroy());
    socket.on("data", (data: Buffer) => this.#receive(data));
    socket.on("end", () => this.push(null)).on("error", (error) => this.destroy(error));
    socket.on("close", () => this.destroy());
  }

  /**
   * Detaches and returns the socket. Until another socket is attached, any write by the driver fails the connection.
   */
  protected detach(): Duplex {
    const socket = this.#socket;
    if (socket === undefined) throw new Error("the stream has no socket");
    this.#socket = undefined;
    socket.removeAllListeners("data").removeAllListeners("end");
    return socket;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(...args: Parameters<Socket["setKeepAlive"]>): this {
    if (this.#socket instanceof Socket) this.#socket.setKeepAlive(...args);
    return this;
  }

  ref(): this {
    if (this.#socket instanceof Socket) this.#socket.ref();
    return this;
  }

  unref(): this {
    if (this.#socket instanceof Socket) this.#socket.unref();
    return this;
  }

  /**
   * Destroys the stream if one of the driver's listeners throws, so that the error does not become an uncaught
   * exception.
   */
  override emit(event: string | symbol, ...values: unknown[]): boolean {
    try {
      return super.emit(event, ...values);
    } catch (error) {
      this.destroy(new ProtocolError("the driver could not parse the reply", { cause: error }));
      return true;
    }
  }

  override _read(): void {
    this.#socket?.resume();
  }

  override _write(data: Buffer, _: BufferEncoding, done: Done): void {
    if (this.#socket === undefined) {
      return done(new ProtocolError("the driver tried to send data before the connection was ready"));
    }
    try {
      this.guard.onSend(data);
    } catch (error) {
      return done(error as Error);
    }
    this.#socket.write(data, done);
  }

  override _writev(parts: { readonly chunk: Buffer; readonly encoding: BufferEncoding }[], done: Done): void {
    this._write(Buffer.concat(parts.map(({ chunk }) => chunk)), "binary", done);
  }

  override _final(done: Done): void {
    this.#socket?.end();
    done();
  }

  override _destroy(error: Error | null, done: Done): void {
    this.#destroyController.abort();
    done(error);
  }

  #receive(data: Buffer): void {
    this.recordReceived();
    try {
      const validated = this.guard.onReceive(data);
      if (validated.length === 0) return;
      const hasCapacity = this.push(validated);
      if (!hasCapacity) this.#socket?.pause();
    } catch (error) {
      this.destroy(error as Error);
    }
  }
}
