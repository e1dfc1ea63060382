import { checkFields, checkOneOf } from "@dlock/core/adapter";

const isolationLevels = ["READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"];

/** The `transaction` option for libraries that have no transaction options of their own. */
interface ModeOptions {
  readonly isolationLevel?: unknown;
  readonly readOnly?: boolean | undefined;
}

/**
 * Builds the clauses for BEGIN or SET TRANSACTION, or an empty string if there are none. Throws `LockConfigError` for
 * invalid options.
 */
export function transactionMode(options: ModeOptions = {}): string {
  checkFields("transaction", options, ["isolationLevel", "readOnly"]);
  const { isolationLevel, readOnly } = options;
  const clauses: string[] = [];
  if (isolationLevel !== undefined) {
    const level = typeof isolationLevel === "string" ? isolationLevel.toUpperCase() : isolationLevel;
    clauses.push(`ISOLATION LEVEL ${checkOneOf("transaction.isolationLevel", level, isolationLevels)}`);
  }
  if (readOnly !== undefined) {
    clauses.push(checkOneOf("transaction.readOnly", readOnly, [true, false]) ? "READ ONLY" : "READ WRITE");
  }
  return clauses.join(", ");
}
