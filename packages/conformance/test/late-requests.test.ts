import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { type Harness, type LateRequests, laws, type LinkedPeer, TcpProxy } from "@dlock/conformance";
import type { LockProvider } from "@dlock/core";
import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { sleep } from "../src/time/clock.js";
import { useVirtualTimeWithoutStalls } from "./model/virtual-time.js";
import { Wire } from "./model/wire.js";

test("a proxy says that it cannot deliver a request once the server has closed, but not the client", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const link = await TcpProxy.start({ host: "127.0.0.1", port: (server.address() as AddressInfo).port });
  onTestFinished(() => link.close());
  const intercepted = new Promise<(() => boolean) | undefined>((resolve) => {
    link.intercept((_, canDeliver) => {
      resolve(canDeliver);
      return new Promise(() => {});
    });
  });
  const client = connect(link.port, "127.0.0.1").end("request");
  const [[accepted], canDeliver] = await Promise.all([once(server, "connection"), intercepted, once(client, "finish")]);
  client.destroy();
  await sleep(20);
  expect(canDeliver?.()).toBe(true);
  (accepted as Socket).end();
  await expect.poll(() => canDeliver?.()).toBe(false);
});

/** Returns a correct harness whose link shows each attempt to the test, and says whether it could still deliver it. */
function harnessOf(lateRequests: LateRequests, canDeliver: boolean): Harness {
  const server = memoryProvider({ store: memoryStore() });
  const open = async (): Promise<LinkedPeer> => {
    let onRequest: Parameters<NonNullable<LinkedPeer["link"]["intercept"]>>[0] | undefined;
    const claim: LockProvider["claim"] = (request) => {
      const inner = server.claim(request);
      return {
        tryAcquire(deadline) {
          void onRequest?.(new Uint8Array(), () => canDeliver);
          return inner.tryAcquire(deadline);
        },
        renew: async (ttl) => inner.renew?.(ttl) ?? true,
        release: () => inner.release(),
      };
    };
    const intercept = (listener: typeof onRequest): void => {
      onRequest = listener;
    };
    const link = Object.assign(new Wire(), { intercept });
    return { provider: { guarantees: server.guarantees, claim }, link, close: async () => {} };
  };
  return { name: "closing", guarantees: server.guarantees, lateRequests, open, openLinked: open };
}

describe("a test of late requests", () => {
  useVirtualTimeWithoutStalls();

  test.for([
    ["warns if the server closed the connection", {}, false, ["REQUEST_NOT_DELIVERED"]],
    ["is silent if that close is the adapter's guard", { guardedByClose: true }, false, []],
    ["is silent if the request arrived", {}, true, []],
  ] as const)("passes, and %s", async ([, lateRequests, canDeliver, expected]) => {
    const emitWarning = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
    const { attempt } = laws(harnessOf(lateRequests, canDeliver)).find(({ id }) => id === "late/writer-shortens")!;
    await attempt();
    expect(emitWarning.mock.calls.map(([, options]) => options?.code)).toEqual(expected);
  });
});
