import { conformance } from "@dlock/conformance";
import { openMongoDB } from "@dlock/testbed";
import { afterAll, test } from "vitest";
import { fastTtlMonitor, harnessOf, standaloneGuarantees, withoutRetention } from "./harness.js";

/** Runs the wanted conformance tests on one server. */
export async function standaloneConformance(isWanted: (id: string) => boolean): Promise<void> {
  const mongodb = await openMongoDB(fastTtlMonitor);
  afterAll(() => mongodb.stop());

  const harness = {
    ...harnessOf("mongodb", mongodb, standaloneGuarantees),
    // An external server removes documents only once a minute.
    ...(mongodb.server && (await withoutRetention(mongodb))),
  };
  conformance(test.concurrent, harness, isWanted);
}
