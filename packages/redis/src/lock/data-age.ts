import { monotonicNow } from "@dlock/core/adapter";
import type { ServerConnection } from "../client/driver/driver.js";
import { fieldOf } from "../client/driver/server-info.js";
import { keyParts } from "../client/keys/layout.js";

/** No cluster gets this key. It has a hash tag so that the same ACL pattern covers it as the other auxiliary keys. */
const firstSeenKey = `{0}${keyParts.firstSeen}`;

/**
 * Replies with the milliseconds since a quorum first saw this data, which is 0 after an empty start. A late request is
 * harmless, because it writes only a missing key, and with the time at which it runs.
 */
const firstSeenLua = `
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
local firstSeen = tonumber(redis.call('GET', KEYS[1]))
if firstSeen then return now - firstSeen end
redis.call('SET', KEYS[1], string.format('%.0f', now))
return 0`;

/** Knows since when the server of one connection has forgotten no lock. A restart closes that connection. */
export class DataAge {
  readonly #server: ServerConnection;
  readonly #logsWrites: boolean;
  #intactSince: number | undefined;

  /** `info` is the INFO that the server has just sent. */
  constructor(server: ServerConnection, info: string) {
    this.#server = server;
    this.#logsWrites = fieldOf(info, "aof_enabled") === "1" || fieldOf(info, "kvrocks_version") !== undefined;
    const uptimeSeconds = Number(fieldOf(info, "uptime_in_seconds"));
    // The uptime is the difference of two whole seconds, so it can be up to a second too long.
    if (uptimeSeconds >= 0) this.#intactSince = monotonicNow() - Math.max(0, uptimeSeconds - 1) * 1_000;
  }

  /** A monotonic time, or `undefined` if the server reports no uptime. */
  get intactSince(): number | undefined {
    return this.#intactSince;
  }

  /**
   * Asks a server that logs every write whether its data is older than its uptime. Any other server cannot prove that,
   * because a snapshot would bring the key back without the latest locks. The request precedes the first attempt on
   * the connection, so it costs no round trip.
   */
  readFirstSeen(): void {
    const startedAt = this.#intactSince;
    if (!this.#logsWrites || startedAt === undefined) return;
    this.#server.send("eval", firstSeenLua, 1, firstSeenKey).then(
      (ageMs) => {
        if (typeof ageMs === "number") this.#intactSince = Math.min(startedAt, monotonicNow() - ageMs);
      },
      // The uptime stands, and the quorum doubts the member for at most one lease.
      () => {},
    );
  }
}
