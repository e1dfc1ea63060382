import type { Socket } from "node:net";
import { isNativeError } from "node:util/types";
import { catchNowAndInTicks } from "./catch-in-ticks.js";
import type { FirstWords } from "./first-words.js";
import { ReplyValidator } from "./reply-validator.js";
import type { SilenceTimer } from "./silence-timer.js";

type Listener = (this: Socket, data: Buffer) => void;
type Add = (event: string, listener: Listener) => Socket;

/**
 * Makes a malformed or oversized reply close the connection instead of crashing the process. It also reports every
 * complete or partial reply to `timer`.
 *
 * This relies on undocumented behaviour: the driver reads through a `data` listener. Verified with ioredis 5.4.1 to
 * 6.2.0 and iovalkey 0.4.0.
 */
export function containReplies(stream: Socket, server: SilenceTimer, first: FirstWords): void {
  const add = stream.on.bind(stream) as Add;
  const prepend = stream.prependListener.bind(stream) as Add;
  // Always register with `on`. For a prepended `data` listener, Node buffers the data and delivers it a tick later.
  const contained =
    (register: Add): Add =>
    (event, listener) =>
      event === "data" ? add(event, containedReader(stream, listener, server, first)) : register(event, listener);
  // ioredis uses `on` before version 5.4.2, and `prependListener` since.
  Object.assign(stream, { on: contained(add), prependListener: contained(prepend) });
}

function containedReader(stream: Socket, read: Listener, server: SilenceTimer, first: FirstWords): Listener {
  const replies = new ReplyValidator(() => server.answered());
  const fail = (error: unknown): void => {
    stream.destroy(isNativeError(error) ? error : new Error(String(error)));
  };
  return function (data) {
    first.heard(data);
    try {
      replies.check(data);
      server.heard();
    } catch (error) {
      return fail(error);
    }
    catchNowAndInTicks(() => read.call(this, data), fail);
  };
}
