import type { PgClient, PgClientInternals, PgQueuedQuery } from "./pg.js";

/**
 * Exempts one of dlock's own clients from `pg-transactional-tests`, if that package is active. It patches the prototype
 * of all clients, so that they share one connection and one transaction. There, advisory locks would not exclude each
 * other, and a rollback would undo leases and drop dlock's tables.
 *
 * The package keeps the original methods to itself, so the client gets equivalent ones.
 */
export function leaveTestTransaction(client: PgClient): void {
  // The package's function is anonymous in version 1.0, so only its source identifies it.
  const isPatched = client.query.name !== "query" && client.query.toString().includes("prependStartTransaction");
  if (!isPatched) return;
  // The cast is safe, because every supported version of pg has these members.
  const internals = client as unknown as PgClientInternals;
  const connect = () =>
    new Promise<void>((resolve, reject) => {
      internals._connect((error) => (error ? reject(error as Error) : resolve()));
    });
  const enqueue = (query: PgQueuedQuery) => {
    (internals._queryQueue ?? internals.queryQueue).push(query);
    internals._pulseQueryQueue();
  };
  // The application's connection hooks call this too, with any of the arguments that pg accepts.
  const query = (config: string | PgQueuedQuery, ...rest: unknown[]) => {
    const isQuery = typeof config === "object" && "submit" in config;
    const queued: PgQueuedQuery = isQuery ? config : new internals.constructor.Query(config, ...rest);
    if (queued.callback) return enqueue(queued);
    return new Promise((resolve, reject) => {
      queued.callback = (error, result) => (error ? reject(error as Error) : resolve(result));
      enqueue(queued);
    });
  };
  Object.assign(client, { connect, query });
}
