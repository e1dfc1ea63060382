import { monotonicNow } from "@dlock/core/adapter";
import { sleep } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import type { ServerConnection } from "../../src/client/driver/driver.js";
import { Subscription } from "../../src/lock/notifications/subscription.js";
import { parseUrl } from "../../src/config/server-url.js";
import { start } from "../own-server.js";

test("if scripts count no subscriber although clients do, as behind some proxies, it backs off and warns", async () => {
  const redis = await start();
  const watch = {
    failed() {},
    hungUp() {},
    nodeFailed() {},
    nodeFound() {},
    serversChanged() {},
    demoted() {},
    failoversUnwatched() {},
  };
  const [server] = parseUrl({ url: redis.url }).source.open(watch).primaries();
  const seen = { subscribed: 0, refused: 0 };
  const subscription: Subscription = new Subscription(server as ServerConnection, "channel", {
    messageReceived() {},
    interrupted() {},
    serverReachable: async () => {},
    countSubscribers: async () => 1,
    subscribed() {
      seen.subscribed++;
      // Simulate an attempt whose script counts no subscriber.
      setTimeout(() => subscription.handleNotCounted(monotonicNow()), 5);
    },
    refused: () => void seen.refused++,
  });
  onTestFinished(() => subscription.close());
  await sleep(2_000);
  expect(seen.refused).toBeGreaterThan(0);
  expect(seen.subscribed).toBeLessThan(10);
});
