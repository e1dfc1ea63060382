import { LockBackendError } from "@dlock/core";

/**
 * Creates the error for a schema that a provider has used and no longer finds. That is an outage, because its settings
 * have worked before. Creating the schema would grant locks that are still held, and make a restore fail.
 */
export function vanishedSchemaError(schema: string): LockBackendError {
  const message = `the schema ${schema} no longer exists, perhaps because it is being restored. dlock does not create schemas, so locks work again when it is back`;
  return new LockBackendError(message, { retryable: true, noEffect: true });
}
