import { conformance, type Harness, portion } from "@dlock/conformance";
import { startMongoDBReplicaSet } from "@dlock/testbed";
import { afterAll, test } from "vitest";
import { fastTtlMonitor, harnessOf, replicaSetGuarantees, withoutRetention } from "./harness.js";

const set = await startMongoDBReplicaSet({ args: fastTtlMonitor });
afterAll(() => set.stop());

const harness: Harness = {
  ...harnessOf("mongodb-replica-set", set, replicaSetGuarantees),
  ...(await withoutRetention(set)),
  server: {
    async failover() {
      const old = await set.primary();
      await old.server.kill();
      await set.primary();
      await old.server.restart({ keepData: true });
      await set.settle();
    },
    async pause() {
      const { server } = await set.primary();
      await server.pause();
      return () => server.resume();
    },
  },
};
const isInPortion = portion(0, 3);
conformance(test.concurrent, harness, (id) => id.startsWith("guarantees/") || isInPortion(id));
