import { conformance, portion } from "@dlock/conformance";
import { openZooKeeper } from "@dlock/testbed";
import { afterAll, test } from "vitest";
import { common, harnessOf, reaping } from "../harness.js";

const zookeeper = await openZooKeeper(reaping);
afterAll(() => zookeeper.stop());

// The session has to outlive the stalled connection, or the server would discard the late request with it.
const peers = harnessOf(zookeeper, { sessionTimeout: 20_000 });
// When a session moves to a new connection, the server closes the old one, and so refuses what is still on its way.
const harness = { ...common, ...peers, name: "zookeeper-late", lateRequests: { guardedByClose: true } };
conformance(test.concurrent, harness, (id) => id.startsWith("late/") && portion(0, 3)(id));
