/** The session time zone. In UTC, `SYSDATE` is the same for all clients and never jumps for daylight saving time. */
export const utc = "+00:00";
