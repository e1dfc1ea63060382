import { conformance, type Harness } from "@dlock/conformance";
import { startMongoDB } from "@dlock/testbed";
import { afterAll, test } from "vitest";
import { harnessOf, standaloneGuarantees } from "./harness.js";

const mongodb = await startMongoDB();
afterAll(() => mongodb.stop());

const harness: Harness = {
  ...harnessOf("mongodb-restarted", mongodb, standaloneGuarantees),
  server: {
    restart: (how) => mongodb.server.restart(how),
    async pause() {
      await mongodb.server.pause();
      return () => mongodb.server.resume();
    },
  },
};
conformance(test.concurrent, harness, (id) => id.startsWith("server/"));
