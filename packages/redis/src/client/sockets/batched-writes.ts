import type { Socket } from "node:net";
import { nextTick } from "node:process";
import type { SilenceTimer } from "./silence-timer.js";

/** Commands that are sent together, at most. With more of them, the server would wait for this process, and then this process for the server. */
const mostTogether = 8;

// Bound at load: fake timers replace it, and CommonJS looks for it at each call.
const afterStep = nextTick;

type Method = (...args: unknown[]) => unknown;

/**
 * Sends the commands of one step of the event loop a few at a time: a system call costs more than everything else about a command. A server that
 * has nothing to do gets the next one at once. The last ones go when the step is over, so that none waits for another event.
 *
 * Undocumented: the driver writes each command as one text. Seen in ioredis 5.4.1 to 6.2.0 and iovalkey 0.4.0.
 */
export function batchWrites(stream: Socket, server: SilenceTimer): void {
  const write = stream.write.bind(stream) as Method;
  const end = stream.end.bind(stream) as Method;
  let commands = "";
  let count = 0;
  const flush = (): void => {
    if (count === 0) return;
    server.asked(count);
    const together = commands;
    commands = "";
    count = 0;
    write(together);
  };
  Object.assign(stream, {
    write(chunk: unknown, ...options: unknown[]) {
      if (typeof chunk !== "string" || options.length > 0) {
        flush();
        return write(chunk, ...options);
      }
      commands += chunk;
      count++;
      if (server.unanswered === 0 || count === mostTogether) flush();
      else if (count === 1) afterStep(flush);
      return true;
    },
    end(...args: unknown[]) {
      flush();
      return end(...args);
    },
  });
}
