import { describe, expect, test } from "vitest";
import { type SendTime, SessionValidity } from "../../src/client/session-validity.js";

const timeout = 1_000;
/** Less what two clocks may drift apart. */
const end = (from: number): number => from + timeout - timeout / 100 - 2;

const at = (time: number): SendTime => ({ at: time, suspendedSince: false });

describe("a session is certain", () => {
  test("a session is certain for a timeout from before it was asked for", () => {
    const validity = new SessionValidity(undefined);
    expect(validity.until).toBe(Number.NEGATIVE_INFINITY);
    validity.recordRenewal(at(100), timeout);
    expect(validity.until).toBe(end(100));
  });

  test("a session is certain no longer by answers alone: a server that is cut off from the leader gives them too", () => {
    const validity = new SessionValidity(undefined);
    validity.recordRenewal(at(0), timeout);
    for (let now = 100; now < 3_000; now += 50) validity.recordReply(at(now), now + 1, timeout);
    expect(validity.until).toBe(end(0));
  });

  test("a session is certain from what was answered a quarter of the timeout before something went through the leader", () => {
    const validity = new SessionValidity(undefined);
    validity.recordRenewal(at(0), timeout);
    for (let now = 100; now <= 600; now += 100) validity.recordReply(at(now), now + 10, timeout);
    validity.recordLeaderReply(at(600), timeout);
    expect(validity.until).toBe(end(300));
  });

  test("a session is certain from a tick before a confirmed request where the tick is known", () => {
    const validity = new SessionValidity(100);
    for (let now = 100; now <= 600; now += 100) validity.recordReply(at(now), now + 10, timeout);
    validity.recordLeaderReply(at(600), timeout);
    expect(validity.until).toBe(end(400));
  });

  test("a tick that is long beside the timeout leaves most of it certain", () => {
    const validity = new SessionValidity(timeout / 2);
    for (let now = 100; now <= 600; now += 100) validity.recordReply(at(now), now + 10, timeout);
    validity.recordLeaderReply(at(600), timeout);
    expect(validity.until).toBe(end(300));
  });

  test("an older answer makes a session certain for no shorter", () => {
    const validity = new SessionValidity(undefined);
    validity.recordReply(at(0), 10, timeout);
    validity.recordRenewal(at(500), timeout);
    validity.recordLeaderReply(at(520), timeout);
    expect(validity.until).toBe(end(500));
  });

  test("a session is certain no more when the machine slept, until it was begun anew", () => {
    const validity = new SessionValidity(undefined);
    let slept = false;
    const before = (time: number): SendTime => ({
      at: time,
      get suspendedSince() {
        return slept;
      },
    });
    validity.recordRenewal(before(500), timeout);
    validity.recordReply(before(600), 610, timeout);
    slept = true;
    expect(validity.until).toBe(Number.NEGATIVE_INFINITY);
    validity.recordLeaderReply(at(900), timeout);
    expect(validity.until).toBe(Number.NEGATIVE_INFINITY);
    validity.recordRenewal(at(400), timeout);
    expect(validity.until).toBe(end(400));
  });
});
