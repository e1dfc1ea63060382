import type { Socket } from "node:net";
import { nextTick } from "node:process";
import type { ReplyTimer } from "./reply-timer.js";

/** A batch may hold this many commands, however few replies are outstanding. */
const baseBatchSize = 8;

// Capture `nextTick` at load time. Otherwise the CommonJS build would look it up on every call, and would get the
// replacement that fake timers install.
const afterTick = nextTick;

type Method = (...args: unknown[]) => unknown;

/**
 * Coalesces the commands of one tick into batches, because the system call is the most expensive part of sending a
 * command. If no reply is outstanding, the server is idle and the command is written immediately. A batch grows with
 * the number of outstanding replies, so that the server has work to do while this process builds the next batch. The
 * last batch is flushed at the end of the tick.
 *
 * This relies on undocumented behaviour: the driver writes each command as one string. Verified with ioredis 5.4.1 to
 * 6.2.0 and iovalkey 0.4.0.
 */
export function batchWrites(stream: Socket, timer: ReplyTimer): void {
  const write = stream.write.bind(stream) as Method;
  const end = stream.end.bind(stream) as Method;
  let commands = "";
  let count = 0;
  const flush = (): void => {
    if (count === 0) return;
    timer.recordSend(count);
    const batch = commands;
    commands = "";
    count = 0;
    write(batch);
  };
  Object.assign(stream, {
    write(chunk: unknown, ...options: unknown[]) {
      if (typeof chunk !== "string" || options.length > 0) {
        flush();
        return write(chunk, ...options);
      }
      commands += chunk;
      count += 1;
      const isFull = count >= Math.max(baseBatchSize, timer.pendingReplies);
      if (timer.pendingReplies === 0 || isFull) flush();
      else if (count === 1) afterTick(flush);
      return true;
    },
    end(...args: unknown[]) {
      flush();
      return end(...args);
    },
  });
}
