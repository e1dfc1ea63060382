import { FirstReply } from "../sockets/first-reply.js";
import { ReplyValidator } from "../sockets/reply-validator.js";
import type { NodeRedisClient } from "./node-redis-client.js";

/**
 * Validates replies before node-redis parses them, because its parser trusts every length. Call this before the client
 * connects. `onInvalidReply` is called once and must close the connection, or some versions would match every later
 * reply to the wrong command.
 *
 * The result records the server's first reply, because node-redis loses the error of a server that refuses the
 * connection.
 *
 * This hooks into an undocumented decoder. Verified with node-redis 6.3 and 6.4.
 */
export function guardReplies(client: NodeRedisClient, onInvalidReply: () => void): FirstReply {
  const firstReply = new FirstReply();
  const { decoder } = client._getQueue();
  const read = decoder.write.bind(decoder);
  const validator = new ReplyValidator();
  let failure: Error | undefined;
  decoder.write = (received) => {
    if (failure !== undefined) throw failure;
    firstReply.record(received);
    try {
      validator.check(received);
    } catch (error) {
      failure = error as Error;
      // Defer the callback, so that the driver sees the error before the connection closes.
      queueMicrotask(onInvalidReply);
      throw error;
    }
    return read(received);
  };
  return firstReply;
}
