import { describe, expect, test } from "vitest";
import { nextIncarnation } from "../../src/client/servers-start.js";

/** The id of a session of a single server that started at this ms. */
const sessionSince = (startedAt: bigint): bigint => (1n << 56n) + (startedAt << 16n) + 7n;
const inEpoch = (number: bigint, transaction: bigint): bigint => (number << 32n) + transaction;

describe("the start of the servers", () => {
  test("all new sessions of one start see the same start, and those of the next start another one", () => {
    const at = (startedAt: bigint, session: bigint) =>
      nextIncarnation(undefined, { zxid: 9n, lastZxid: 0n, session: sessionSince(startedAt) + session }).id;
    expect(at(5_000n, 1n)).toBe(at(5_000n, 300n));
    expect(at(5_000n, 1n)).not.toBe(at(9_000n, 1n));
  });

  test("in an ensemble it is the leader's epoch, whichever server gave the session", () => {
    const one = nextIncarnation(undefined, { zxid: inEpoch(4n, 9n), lastZxid: 0n, session: sessionSince(5_000n) });
    const other = nextIncarnation(undefined, { zxid: inEpoch(4n, 99n), lastZxid: 0n, session: sessionSince(6_000n) });
    expect([one.id, other.id]).toEqual([4n, 4n]);
  });

  test("a session that is served again stays with its start, unless transactions are missing or there is another leader", () => {
    const session = sessionSince(5_000n);
    const before = nextIncarnation(undefined, { zxid: 10n, lastZxid: 0n, session });
    expect(nextIncarnation(before, { zxid: 21n, lastZxid: 20n, session })).toBe(before);
    expect(nextIncarnation(before, { zxid: 20n, lastZxid: 20n, session })).toEqual({ id: undefined });
    const led = nextIncarnation(undefined, { zxid: inEpoch(4n, 9n), lastZxid: 0n, session });
    expect(nextIncarnation(led, { zxid: inEpoch(4n, 11n), lastZxid: inEpoch(4n, 10n), session })).toBe(led);
    expect(nextIncarnation(led, { zxid: inEpoch(5n, 1n), lastZxid: inEpoch(4n, 10n), session })).toEqual({ id: 5n });
    expect(nextIncarnation(led, { zxid: inEpoch(4n, 3n), lastZxid: inEpoch(4n, 10n), session })).not.toBe(led);
  });
});
