import { closeSync, createReadStream, write, writeSync } from "node:fs";
import { Writable } from "node:stream";
import { isatty } from "node:tty";

const retryMs = 10;

/** A blocking write is complete before a `process.exit`. A write in the background delays no renewal if the reader is slow. */
type WriteMode = "blocking" | "background";

let writeMode: WriteMode = "blocking";

/** Sets how stdout and stderr are written from now on, unless they are terminals. */
export function setWriteMode(mode: WriteMode): void {
  writeMode = mode;
}

/**
 * Keeps Node from changing stdin, stdout and stderr, which dlock shares with other processes. Node makes a pipe
 * non-blocking as soon as any code reads `process.stderr`, as closing a socket does, and the writes of all other
 * processes then fail when the pipe is full. Call this before anything uses the streams.
 */
export function protectStandardStreams(): void {
  const streams = {
    stdin: createReadStream("", { fd: 0, autoClose: false }),
    stdout: writerOf(1),
    stderr: writerOf(2),
  };
  for (const [fd, [name, value]] of Object.entries(streams).entries()) {
    // Node opens a terminal anew, so the mode is its own.
    if (!isatty(fd)) Object.defineProperty(process, name, { value, configurable: true });
  }
  process.on("exit", closeStandardStreams);
  // Node prints an uncaught error after the exit event.
  process.on("uncaughtExceptionMonitor", () => process.off("exit", closeStandardStreams));
}

/**
 * Call this last. At its exit, Node gives each stream that is still open the settings that it had at the start. That
 * undoes what other processes have set meanwhile, and aborts the process if the terminal is gone.
 */
export function closeStandardStreams(): void {
  for (const fd of [0, 1, 2]) closeSync(fd);
}

function writerOf(fd: number): Writable {
  const writeAll = (bytes: Buffer, done: (error?: Error) => void): void => {
    writeSome(fd, bytes, (error, written) => {
      // Another process has made the pipe non-blocking.
      if (error?.code === "EAGAIN") setTimeout(writeAll, retryMs, bytes, done);
      else if (error) done(error);
      else if (written < bytes.length) writeAll(bytes.subarray(written), done);
      else done();
    });
  };
  return Object.assign(new Writable({ write: (bytes: Buffer, _, done) => writeAll(bytes, done) }), { fd });
}

function writeSome(
  fd: number,
  bytes: Buffer,
  done: (error: NodeJS.ErrnoException | null, written: number) => void,
): void {
  if (writeMode === "background") return write(fd, bytes, done);
  let written: number;
  try {
    written = writeSync(fd, bytes);
  } catch (error) {
    return done(error as NodeJS.ErrnoException, 0);
  }
  done(null, written);
}
