import { checkFields, checkOneOf } from "@dlock/core/adapter";

const isolationLevels = ["READ UNCOMMITTED", "READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"];

/** The option `transaction` for a library that has no such options of its own. */
interface ModeOptions {
  readonly isolationLevel?: unknown;
  readonly readOnly?: boolean | undefined;
}

/** Returns the clauses of BEGIN or SET TRANSACTION for these options; an empty string if there are none. Throws `LockConfigError`. */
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
