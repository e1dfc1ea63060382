import { conformance } from "@dlock/conformance";
import { openMongoDB } from "@dlock/testbed";
import { afterAll, test } from "vitest";
import { fastTtlMonitor, harnessOf, standaloneGuarantees, withoutRetention } from "./harness.js";

const mongodb = await openMongoDB(fastTtlMonitor);
afterAll(() => mongodb.stop());

conformance(test.concurrent, {
  ...harnessOf("mongodb", mongodb, standaloneGuarantees),
  // An external server removes documents only once a minute.
  ...(mongodb.server && (await withoutRetention(mongodb))),
});
