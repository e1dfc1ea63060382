import { tcpKeepAliveDelay } from "@dlock/core/adapter";
import { replyTimeoutMs } from "../sockets/reply-timer.js";

/**
 * The ioredis options that we force on every connection. By default ioredis queues commands and resends them after a
 * reconnect, long after their callers have timed out. With these options a command is sent immediately or rejected, and
 * it fails when its connection closes.
 */
export const safeOptions: object = {
  lazyConnect: true,
  db: 0,
  // The ready check waits while a server loads its data, so one node would block a whole cluster.
  enableReadyCheck: false,
  // With RESP3, ioredis 6 starts with HELLO, which some proxies reject before AUTH.
  protocol: 2,
  retryStrategy: null,
  enableOfflineQueue: false,
  // Pending commands fail only when the socket closes, which an unresponsive server would delay by two seconds.
  disconnectTimeout: 100,
  maxRetriesPerRequest: 0,
  autoResendUnfulfilledCommands: false,
  autoResubscribe: false,
  enableAutoPipelining: false,
  connectTimeout: replyTimeoutMs,
  // After an event loop stall, these timeouts fire even if the reply has arrived. `guardSocket` has its own reply
  // timeout instead. The explicit `undefined` overrides the options of the application's client.
  socketTimeout: undefined,
  commandTimeout: undefined,
  // Maintenance notifications would move in-flight commands to another connection.
  maintNotifications: "disabled",
  keyPrefix: "",
  replyMapping: "legacy",
  stringNumbers: false,
  readOnly: false,
  // Proxies and firewalls silently drop idle connections. By default, ioredis 5 sends its first TCP keepalive after two
  // hours.
  keepAlive: tcpKeepAliveDelay,
};
