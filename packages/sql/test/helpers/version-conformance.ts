import { conformance, portion } from "@dlock/conformance";
import { isSelected, openMariadb, openMysql, openPostgres } from "@dlock/testbed";
import { afterAll, describe, test } from "vitest";
import { serverHarness } from "./server-harness.js";
import { guarantees, shared } from "./version-harness.js";

const servers = { postgres: openPostgres, mariadb: openMariadb, mysql: openMysql };
const selected = (["postgres", "mariadb", "mysql"] as const).filter((name) => isSelected(name));

/** Runs the wanted conformance tests with the strategy `version` on each selected server. */
export function versionConformance(isWanted: (id: string) => boolean): void {
  for (const [index, name] of selected.entries()) {
    // All servers use the same pool, so each runs with one size.
    const size = name === "postgres" ? 2 : 10;
    describe(`strategy version on ${name}, with ${size} connections of its own and as many of the application's`, async () => {
      const database = await servers[name]();
      afterAll(() => database.stop());
      const options = { strategy: "version", connections: size } as const;
      const harness = { name: `${name}-version-${size}`, database, guarantees, options, applicationPool: size };
      // One server runs every conformance test, and each other server runs a third of them.
      const isHere = (id: string) => index === 0 || id === "faults/dropped-idle" || portion(index + 1, 3)(id);
      conformance(test.concurrent, { ...shared, ...serverHarness(harness) }, (id) => isWanted(id) && isHere(id));
    });
  }
}
