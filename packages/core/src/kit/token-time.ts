import type { FencingToken } from "../contract/fencing-token.js";

/** How far a server's clock can plausibly be ahead of the local clock. */
const maxClockSkewMs = 24 * 60 * 60 * 1_000;
const minPlausibleTime = Date.UTC(2020, 0);

/**
 * For backends whose tokens follow the server's clock in microseconds, returns when a token was issued, in milliseconds
 * since the Unix epoch. Returns `undefined` if the token is not a plausible timestamp.
 */
export function tokenTime(token: FencingToken): number | undefined {
  const time = Number(token / 1_000n);
  return time >= minPlausibleTime && time <= Date.now() + maxClockSkewMs ? time : undefined;
}
