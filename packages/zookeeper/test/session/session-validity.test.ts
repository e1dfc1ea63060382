import { describe, expect, test } from "vitest";
import { type SendTime, SessionValidity } from "../../src/client/session-validity.js";

const timeout = 1_000;
/** The timeout minus the margin for clock drift. */
const end = (from: number): number => from + timeout - timeout / 100 - 2;

const at = (time: number): SendTime => ({ at: time, suspendedSince: false });

describe("a session's validity", () => {
  test("lasts for one timeout from before the connect request was sent", () => {
    const validity = new SessionValidity(undefined);
    expect(validity.until).toBe(Number.NEGATIVE_INFINITY);
    validity.recordRenewal(at(100), timeout);
    expect(validity.until).toBe(end(100));
  });

  test("is not extended by replies alone, because a partitioned server also replies", () => {
    const validity = new SessionValidity(undefined);
    validity.recordRenewal(at(0), timeout);
    for (let now = 100; now < 3_000; now += 50) validity.recordReply(at(now), now + 1, timeout);
    expect(validity.until).toBe(end(0));
  });

  test("counts from a request that was answered a quarter of the timeout before a request through the leader", () => {
    const validity = new SessionValidity(undefined);
    validity.recordRenewal(at(0), timeout);
    for (let now = 100; now <= 600; now += 100) validity.recordReply(at(now), now + 10, timeout);
    validity.recordLeaderReply(at(600), timeout);
    expect(validity.until).toBe(end(300));
  });

  test("counts from one tick before a request through the leader if the tick time is known", () => {
    const validity = new SessionValidity(100);
    for (let now = 100; now <= 600; now += 100) validity.recordReply(at(now), now + 10, timeout);
    validity.recordLeaderReply(at(600), timeout);
    expect(validity.until).toBe(end(400));
  });

  test("covers most of the timeout even if the tick is long", () => {
    const validity = new SessionValidity(timeout / 2);
    for (let now = 100; now <= 600; now += 100) validity.recordReply(at(now), now + 10, timeout);
    validity.recordLeaderReply(at(600), timeout);
    expect(validity.until).toBe(end(300));
  });

  test("is not shortened by an older reply", () => {
    const validity = new SessionValidity(undefined);
    validity.recordReply(at(0), 10, timeout);
    validity.recordRenewal(at(500), timeout);
    validity.recordLeaderReply(at(520), timeout);
    expect(validity.until).toBe(end(500));
  });

  test("ends when the machine is suspended, until the session reconnects", () => {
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
