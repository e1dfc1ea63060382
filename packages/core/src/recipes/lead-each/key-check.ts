import type { Locks } from "../../api/locks.js";
import { guaranteesOfKey } from "../../combinators/wrapper.js";
import type { Guarantees } from "../../contract/guarantees.js";
import { refuseReservedKey } from "../../contract/mark-key.js";
import { checkKey, prefixedKey } from "../../contract/text.js";
import { LockConfigError } from "../../errors/config-error.js";
import { locate, scopeOf } from "../../locks/scope.js";
import { type Context, fleetKeyOf } from "./context.js";

/**
 * Throws `LockConfigError` unless the backend of `name` can carry a fleet. Returns the check for its keys, each of which
 * may have a route of its own.
 */
export function checkBackend(locks: Locks, name: string): Context["checkKey"] {
  // A wrapper may rewrite keys, and routes see the result.
  const located = locate(locks, fleetKeyOf(name)) ?? { locks, key: fleetKeyOf(name) };
  const scope = scopeOf(located.locks);
  const fullFleetKey = prefixedKey(scope?.prefix ?? "", located.key, "name");
  const guaranteesOf = (fullKey: string): Guarantees =>
    scope === undefined ? locks.guarantees : guaranteesOfKey(scope.coordinator.provider, fullKey);
  const refuse = (key: string, problem: string, accepted: string): never => {
    const message = `leadEach cannot use the backend of "${key}", because ${problem}. Add ${accepted} to the configuration, and route "${fullFleetKey}*" to it.`;
    throw new LockConfigError({ field: "locks", accepted, key, message });
  };
  const refuseConnections = (fullKey: string): void => {
    if (guaranteesOf(fullKey).alive !== "connection") return;
    const problem = 'the SQL strategies "advisory" and "for-update" would run out of connections';
    refuse(fullKey, problem, 'the same database with the default strategy "version"');
  };

  refuseConnections(fullFleetKey);
  if (!guaranteesOf(fullFleetKey).modes.includes("shared")) {
    const problem = "it has no read locks, through which the processes find each other";
    refuse(fullFleetKey, problem, 'a backend with the feature "readers"');
  }
  return (entry) => {
    const key = checkKey(entry, "keys");
    const fullKey = prefixedKey(fullFleetKey, key, "keys");
    refuseReservedKey(fullKey);
    refuseConnections(fullKey);
    return key;
  };
}
