import type { Finding } from "@dlock/core";
import { asLockError, defaultBackendTimeout, monotonicNow } from "@dlock/core/adapter";
import type { StrategyParts } from "./strategy/sql-provider.js";

/** Runs the diagnostic checks for a server on a new connection. Rejects with a dlock error. */
export async function diagnoseServer({ connector, location, strategy }: StrategyParts): Promise<readonly Finding[]> {
  const deadline = monotonicNow() + defaultBackendTimeout;
  const holdsLocks = strategy !== "version";
  const opened = await connector.open(deadline, { needsOwnSession: holdsLocks, holdsLocks });
  try {
    const { table } = location;
    const schema = await location.find(opened, deadline);
    const status = location.isFound ? `is ${schema}.${table}` : `is missing: the first lock creates ${schema}.${table}`;
    return [
      ...(await connector.source.family.diagnose(location.queryOn(opened, deadline), schema, table)),
      poolerFinding(opened.isDirect, strategy),
      { check: "schema", level: "ok", message: `the table of locks ${status}` },
    ];
  } catch (error) {
    throw asLockError(error);
  } finally {
    await opened.connection.close();
  }
}

function poolerFinding(isDirect: boolean, strategy: StrategyParts["strategy"]): Finding {
  const check = "pooler";
  if (isDirect) return { check, level: "ok", message: "none was detected" };
  if (strategy === "version") return { check, level: "ok", message: 'there is one, and "version" works behind it' };
  return {
    check,
    level: "fail",
    message: `"${strategy}" does not work behind it: use "version", or connect directly to the server`,
  };
}
