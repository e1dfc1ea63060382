import { Socket } from "node:net";
import { Duplex } from "node:stream";
import { onAbort } from "@dlock/core/adapter";
import { ProtocolError } from "./protocol-error.js";

type Done = (error?: Error | null) => void;

/** Looks at all that passes one connection. An error that it throws ends the connection. */
interface StreamGuard {
  /** Is called with whole messages that are about to be sent. */
  ask(sent: Buffer): void;
  /** Returns the part of the received data that the driver may see. */
  take(received: Buffer): Buffer;
}

/**
 * The stream that a driver takes for its socket. Its guard looks at all data before the driver does. An error that the driver throws over a reply
 * ends this connection, and not the process.
 */
export class DriverStream<Guard extends StreamGuard> extends Duplex {
  readonly guard: Guard;
  /** true: the server has said something, perhaps before this stream had a socket. */
  heard = false;
  readonly #given = new AbortController();
  #socket: Duplex | undefined;

  constructor(guard: Guard) {
    super({ allowHalfOpen: false });
    this.guard = guard;
  }

  /** Aborts when this stream is given up. */
  protected get given(): AbortSignal {
    return this.#given.signal;
  }

  /** Sends and receives through this socket from now on. */
  protected attach(socket: Duplex): void {
    this.#socket = socket;
    // Calls keep the process alive, connections do not.
    if (socket instanceof Socket) {
      socket.unref();
      // Where the first address of a host failed, Node has given the socket another handle.
      socket.once("connect", () => socket.unref());
    }
    onAbort(this.given, () => socket.destroy());
    socket.on("data", (data: Buffer) => this.#receive(data));
    socket.on("end", () => this.push(null)).on("error", (error) => this.destroy(error));
    socket.on("close", () => this.destroy());
  }

  /** Returns the socket and forgets it. Until there is another one, any data from the driver ends the connection. */
  protected detach(): Duplex {
    const socket = this.#socket;
    if (socket === undefined) throw new Error("it is not connected");
    this.#socket = undefined;
    socket.removeAllListeners("data").removeAllListeners("end");
    return socket;
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(...terms: Parameters<Socket["setKeepAlive"]>): this {
    if (this.#socket instanceof Socket) this.#socket.setKeepAlive(...terms);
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

  /** Never throws, whatever a listener does. */
  override emit(event: string | symbol, ...values: unknown[]): boolean {
    try {
      return super.emit(event, ...values);
    } catch (error) {
      this.destroy(new ProtocolError("not an answer that the driver can read", { cause: error }));
      return true;
    }
  }

  override _read(): void {
    this.#socket?.resume();
  }

  override _write(data: Buffer, _: BufferEncoding, done: Done): void {
    if (this.#socket === undefined) return done(new ProtocolError("not the moment to say anything"));
    try {
      this.guard.ask(data);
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
    this.#given.abort();
    done(error);
  }

  #receive(data: Buffer): void {
    this.heard = true;
    try {
      const admitted = this.guard.take(data);
      if (admitted.length > 0 && !this.push(admitted)) this.#socket?.pause();
    } catch (error) {
      this.destroy(error as Error);
    }
  }
}
