import { conformance, laws, spawnHolder } from "@dlock/conformance";
import { afterAll, beforeAll, describe, test } from "vitest";
import { memoryHarness } from "./memory-harness.js";
import { virtualConformance } from "./model/virtual-time.js";
import { serve, type SocketServer } from "./processes/socket-server.js";

const inOneProcess = new Set(laws(memoryHarness()).flatMap(({ id, skip }) => (skip === undefined ? id : [])));

describe("in one process", () => virtualConformance(memoryHarness, (id) => inOneProcess.has(id)));

// The memory provider works in one process only, so it is served over a socket for the multi-process tests.
describe("over a socket", () => {
  const { provider, ...harness } = memoryHarness();
  let server: SocketServer | undefined;

  beforeAll(async () => {
    server = await serve(() => provider);
  });
  afterAll(() => server?.close());

  conformance(
    test.concurrent,
    {
      ...harness,
      // In real time, and alongside other tests in one process, a 300 ms hold is occasionally lost.
      timing: { ...harness.timing, ttl: 600 },
      spawn: () => spawnHolder(new URL("./processes/socket-peer.mjs", import.meta.url), server?.path ?? ""),
    },
    (id) => !inOneProcess.has(id),
  );
});
