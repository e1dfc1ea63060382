import { LockBackendError } from "@dlock/core";

const errors = new WeakSet<object>();

/**
 * Creates the error for a schema that a provider has used and no longer finds. That is an outage, because its settings
 * have worked before. Creating the schema would grant locks that are still held, and make a restore fail.
 */
export function vanishedSchemaError(schema: string): LockBackendError {
  const message = `the schema ${schema} no longer exists, perhaps because it is being restored. dlock does not create schemas, so locks work again when it is back`;
  const error = new LockBackendError(message, { retryable: true, noEffect: true });
  errors.add(error);
  return error;
}

export function isVanishedSchema(error: unknown): boolean {
  return error instanceof LockBackendError && errors.has(error);
}
