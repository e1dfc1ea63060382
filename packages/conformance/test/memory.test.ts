import { conformance, spawnHolder } from "@dlock/conformance";
import { afterAll, beforeAll, test } from "vitest";
import { memoryHarness } from "./memory-harness.js";
import { serve, type SocketServer } from "./processes/socket-server.js";

// The memory provider works in one process only. Served over a socket, it shows that processes obey the laws.
const { provider, ...harness } = memoryHarness();
let server: SocketServer | undefined;

beforeAll(async () => {
  server = await serve(() => provider);
});
afterAll(() => server?.close());

conformance(test.concurrent, {
  ...harness,
  // In real time, and beside other laws in one process, a hold of 300 ms is lost now and then.
  timing: { ...harness.timing, ttl: 600 },
  spawn: () => spawnHolder(new URL("./processes/socket-peer.mjs", import.meta.url), server?.path ?? ""),
});
