import { laws, portion } from "@dlock/conformance";
import { describe, expect, test } from "vitest";
import { modelHarness } from "../model/model-harness.js";
import { causesUnhandledRejection } from "./client/broken-claims.js";
import { clientDefects } from "./client/client-defects.js";
import { recoveryDefects } from "./client/recovery-defects.js";
import { releaseDefects } from "./client/release-defects.js";
import { compositionDefects } from "./compositions/composition-defects.js";
import { correctProviders } from "./correct-providers.js";
import { failingTests, undecidedTests } from "./defect.js";
import { nameDefects } from "./input/name-defects.js";
import { textDefects } from "./input/text-defects.js";
import { modeDefects } from "./modes/mode-defects.js";
import { permitDefects } from "./modes/permit-defects.js";
import { quorumDefects } from "./quorums/quorum-defects.js";
import { chainDefects } from "./server/chain-defects.js";
import { forceDefects } from "./server/force-defects.js";
import { serverDefects } from "./server/server-defects.js";
import { takeOverDefects } from "./server/take-over-defects.js";
import { ticketDefects } from "./server/ticket-defects.js";
import { sessionDefects } from "./sessions/session-defects.js";
import { findUnexpectedResults } from "./unexpected-results.js";
import { useVirtualTimeWithoutStalls } from "../model/virtual-time.js";
import { deadlockDefects } from "./waiting/deadlock-defects.js";
import { receivedDefects } from "./waiting/received-defects.js";
import { waitDefects } from "./waiting/wait-defects.js";

const defects = Object.entries({
  ...waitDefects,
  ...serverDefects,
  ...clientDefects,
  ...sessionDefects,
  ...modeDefects,
  ...permitDefects,
  ...compositionDefects,
  ...nameDefects,
  ...textDefects,
  ...forceDefects,
  ...quorumDefects,
  ...ticketDefects,
  ...recoveryDefects,
  ...releaseDefects,
  ...takeOverDefects,
  ...deadlockDefects,
  ...chainDefects,
  ...receivedDefects,
});
/** This test sees every uncaught error in the process. */
const unhandled = "faults/nothing-unhandled";

describe("a provider", () => {
  useVirtualTimeWithoutStalls();

  for (const [index, [name, defect]] of defects.entries()) {
    test(`that ${name} fails the test for that defect and passes the others`, async () => {
      const [expected, undecided] = [failingTests(defect), undecidedTests(defect)];
      const isOne = portion(index, 12);
      const isChosen = (id: string) => expected.includes(id) || (isOne(id) && !undecided.includes(id));
      expect(await findUnexpectedResults(defect.harness(), expected, isChosen)).toEqual([]);
    });
  }

  for (const [name, harness] of Object.entries(correctProviders)) {
    test(`that is correct and ${name} passes the suite`, async () => {
      expect(await findUnexpectedResults(harness(), [], () => true)).toEqual([]);
    });
  }

  test("that throws an uncaught error fails the test for unhandled errors", async () => {
    const listeners = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection");
    process.on("unhandledRejection", () => {});
    try {
      const harness = modelHarness({ client: causesUnhandledRejection });
      expect(await findUnexpectedResults(harness, [unhandled], (id) => id === unhandled)).toEqual([]);
    } finally {
      process.removeAllListeners("unhandledRejection");
      for (const listener of listeners) process.on("unhandledRejection", listener);
    }
  });
});

describe("the broken providers together", () => {
  /** Either core passes these tests with any provider, or a provider that fails them also fails most others. */
  const aboutCore = [
    "cleanup/grace",
    "faults/prompt-result",
    "loss/orderly",
    "loss/own-end",
    "loss/result-kept",
    "renewal/rate",
    "tickets/unsupported",
    "waiting/abort-in-section",
    "waiting/everybody-served",
    "waiting/free-again",
  ];

  test("fail every other single-process test", () => {
    const broken = new Set([unhandled, ...defects.flatMap(([, defect]) => failingTests(defect))]);
    // The broken provider of the `late/` tests is the SQL adapter of 0.5.0, in that package's tests.
    const unbroken = laws(modelHarness()).filter(({ id }) => !broken.has(id) && !/^(?:processes|late)\//.test(id));
    expect(unbroken.map(({ id }) => id).toSorted()).toEqual(aboutCore);
  });
});
