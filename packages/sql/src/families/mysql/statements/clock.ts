import { assertWritable } from "../read-only.js";
import { utc } from "../session.js";

/**
 * The current time in Unix µs. It must never be derived from local time, which goes back an hour when daylight saving
 * time ends. Only SYSDATE advances during a statement, but it uses the session's time zone. So this uses SYSDATE if the
 * session is in UTC, and the statement's start time otherwise.
 */
export const now: string = `TIMESTAMPDIFF(MICROSECOND, '1970-01-01', IF(@@time_zone = '${utc}', SYSDATE(6), UTC_TIMESTAMP(6)))`;
/** An SQL condition that is false if `now` is the statement's start time, as on a server with `sysdate-is-now`. */
export const isClockRunning: string = `${now} <> TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))`;
/** The current day, in days since 1970. */
export const today: string = `(${now} DIV 86400000000)`;
// This uses the statement's start time, because an index cannot be used with a clock that advances. `SET timestamp` can
// fake this time, which is harmless because the same condition also checks `now`.
export const yesterday: string = "TIMESTAMPDIFF(DAY, '1970-01-01', UTC_TIMESTAMP()) - 1";
/** The time one day ago, in Unix µs. */
export const dayAgo: string = `${now} - 86400000000`;
/** An SQL condition that is true for a lease that the sweep deletes. */
export const isOld: string = `day < ${yesterday} AND version >= 0 AND version < ${dayAgo} AND expires < ${dayAgo}`;
/** The `:ttl` binding, converted from ms to µs. */
export const ttl: string = "CAST(:ttl AS SIGNED) * 1000";
/** An SQL condition that is true until the statement's deadline. It includes `assertWritable`. */
export const beforeDeadline: string = `${assertWritable} AND ${now} < CAST(:deadline AS SIGNED)`;

/**
 * Returns an SQL condition that is true if the `RenewalBindings` allow a hold's expiry to become `ends`. Without a
 * running clock, a stalled statement cannot tell that its deadline has passed, so it shortens only the expiry it names.
 * `ends` may date from before a wait for the row, so only the current time tells whether the hold needs shortening.
 */
export const mayRenew = (expires = "expires", ends = `${now} + ${ttl}`): string =>
  `${beforeDeadline} AND ${expires} >= CAST(:held AS SIGNED) AND (${expires} <= ${ends}
  OR CAST(:shorten AS SIGNED) = 1 AND ${expires} > ${now} + ${ttl}
    AND (${isClockRunning} OR ${expires} = CAST(:until AS SIGNED)))`;
