import type { ProviderNotice } from "@dlock/core";
import { expect, test } from "vitest";
import { now } from "@dlock/testbed/kit";
import { ConnectionQueue } from "../../src/client/pool/connection-queue.js";

test("a call that waits several times in a row causes one warning", async () => {
  const notices: ProviderNotice[] = [];
  const queue = new ConnectionQueue((notice) => notices.push(notice), "none is free");
  for (let step = 0; step < 2; step++) {
    await queue.wait({ since: now(), deadline: now() + 1_100, background: false });
  }
  expect(notices).toEqual([{ code: "CONNECTIONS_TAKEN", message: "none is free" }]);
});
