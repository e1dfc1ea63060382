import { EventEmitter } from "node:events";
import type { MongoClient } from "mongodb";
import { expect, onTestFinished, test, vi } from "vitest";
// A server cannot be made to break a socket at the moment of a write, so this plays the driver's events.
import { RequestLimiter } from "../src/client/request-limiter.js";

const topologyWith = (address: string) => ({ servers: new Map([[address, { type: "RSPrimary", address }]]) });

test("only the requests that a lost primary leaves unanswered are aborted, and they hold back no other", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const client = Object.assign(new EventEmitter(), { options: { maxPoolSize: 2 } });
  const limiter = RequestLimiter.of(client as unknown as MongoClient, 1);
  const request = () => {
    const [aborter, onGranted] = [new AbortController(), vi.fn()];
    const slot = limiter.request(true, aborter);
    void slot.granted.then(onGranted);
    return { slot, onGranted, signal: aborter.signal };
  };
  const reportPrimary = (address: string) =>
    client.emit("topologyDescriptionChanged", {
      previousDescription: topologyWith("db1"),
      newDescription: topologyWith(address),
    });
  const [hung, late, queued] = [request(), request(), request()];

  reportPrimary("db1");
  await vi.advanceTimersByTimeAsync(5_000);
  expect(queued.onGranted).not.toHaveBeenCalled();

  reportPrimary("db2");
  await vi.advanceTimersByTimeAsync(1_500);
  expect(queued.onGranted).toHaveBeenCalled();
  late.slot.free(true);
  await vi.advanceTimersByTimeAsync(1_000);
  expect([hung, late, queued].map(({ signal }) => signal.aborted)).toEqual([true, false, false]);
});
