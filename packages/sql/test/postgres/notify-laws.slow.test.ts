import { conformance, portion } from "@dlock/conformance";
import { isSelected, openPostgres } from "@dlock/testbed";
import { afterAll, describe, test } from "vitest";
import { serverHarness } from "../helpers/server-harness.js";
import { guarantees, shared } from "../helpers/version-harness.js";

if (isSelected("postgres")) {
  describe("strategy version with notify on postgres", async () => {
    const database = await openPostgres();
    afterAll(() => database.stop());
    const options = { strategy: "version", notify: true } as const;
    const pushed = { ...guarantees, waiting: "push" } as const;
    const harness = serverHarness({ name: "postgres-notify", database, guarantees: pushed, options });
    conformance(test.concurrent, { ...shared, ...harness }, portion(0, 3));
  });
}
