import { describe, expect, test } from "vitest";
import { nextIncarnation } from "../../src/client/server-incarnation.js";

/** Returns a session id of a standalone server that started at this time. */
const sessionSince = (startedAt: bigint): bigint => (1n << 56n) + (startedAt << 16n) + 7n;
const inEpoch = (number: bigint, transaction: bigint): bigint => (number << 32n) + transaction;

describe("the server incarnation", () => {
  test("is the same for all new sessions until the server restarts", () => {
    const at = (startedAt: bigint, session: bigint) =>
      nextIncarnation(undefined, { zxid: 9n, lastZxid: 0n, session: sessionSince(startedAt) + session }).id;
    expect(at(5_000n, 1n)).toBe(at(5_000n, 300n));
    expect(at(5_000n, 1n)).not.toBe(at(9_000n, 1n));
  });

  test("is the leader's epoch in an ensemble, whichever server granted the session", () => {
    const one = nextIncarnation(undefined, { zxid: inEpoch(4n, 9n), lastZxid: 0n, session: sessionSince(5_000n) });
    const other = nextIncarnation(undefined, { zxid: inEpoch(4n, 99n), lastZxid: 0n, session: sessionSince(6_000n) });
    expect([one.id, other.id]).toEqual([4n, 4n]);
  });

  test("stays the same after a reconnect, unless transactions are missing or the leader has changed", () => {
    const session = sessionSince(5_000n);
    const before = nextIncarnation(undefined, { zxid: 10n, lastZxid: 0n, session });
    expect(nextIncarnation(before, { zxid: 21n, lastZxid: 20n, session })).toBe(before);
    expect(nextIncarnation(before, { zxid: 20n, lastZxid: 20n, session })).toEqual({ id: undefined });
    const withLeader = nextIncarnation(undefined, { zxid: inEpoch(4n, 9n), lastZxid: 0n, session });
    expect(nextIncarnation(withLeader, { zxid: inEpoch(4n, 11n), lastZxid: inEpoch(4n, 10n), session })).toBe(
      withLeader,
    );
    expect(nextIncarnation(withLeader, { zxid: inEpoch(5n, 1n), lastZxid: inEpoch(4n, 10n), session })).toEqual({
      id: 5n,
    });
    expect(nextIncarnation(withLeader, { zxid: inEpoch(4n, 3n), lastZxid: inEpoch(4n, 10n), session })).not.toBe(
      withLeader,
    );
  });
});
