import { closeSync, createReadStream, write, writeSync } from "node:fs";
import { Writable } from "node:stream";
import { isatty } from "node:tty";

const retryMs = 10;

/**
 * A blocking write completes before any `process.exit`. A background write cannot delay lock renewals when the reader
 * is slow.
 */
type WriteMode = "blocking" | "background";

let writeMode: WriteMode = "blocking";

/** Sets the mode of later writes to stdout and stderr. Has no effect on a stream that is a terminal. */
export function setWriteMode(mode: WriteMode): void {
  writeMode = mode;
}

/**
 * Prevents Node from changing the mode of stdin, stdout and stderr, which dlock shares with other processes. Node makes
 * a pipe non-blocking as soon as any code accesses `process.stderr`, which even closing a socket does. Writes by the
 * other processes then fail whenever the pipe is full. Call this before anything uses the streams.
 */
export function protectStandardStreams(): void {
  const streams = {
    stdin: createReadStream("", { fd: 0, autoClose: false }),
    stdout: writerOf(1),
    stderr: writerOf(2),
  };
  for (const [fd, [name, value]] of Object.entries(streams).entries()) {
    // Node reopens a terminal, so changing its mode does not affect other processes.
    if (!isatty(fd)) Object.defineProperty(process, name, { value, configurable: true });
  }
  process.on("exit", closeStandardStreams);
  // Node prints an uncaught error after the `exit` event, so stderr has to stay open in that case.
  process.on("uncaughtExceptionMonitor", () => process.off("exit", closeStandardStreams));
}

/**
 * Closes stdin, stdout and stderr; call it just before exiting. On exit, Node restores the original settings of each
 * stream that is still open. Restoring them would undo changes made by other processes, and abort this process if the
 * terminal is gone.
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
