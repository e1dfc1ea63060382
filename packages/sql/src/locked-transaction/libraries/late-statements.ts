import { Readable } from "node:stream";

type Method = (...args: unknown[]) => unknown;

/** The methods with which a task starts a statement on a connection of pg, mysql2 or mariadb. */
const statementMethods = ["query", "execute", "batch", "importFile", "queryStream"];
const patched = new WeakSet<object>();

/**
 * Holds back every new statement on the connection, unless it is sent for dlock's ROLLBACK. A proxy would be simpler, but
 * applications rely on the connection's identity. The returned function restores the methods, and returns true if a
 * statement has arrived. Those statements start in a later microtask, so that the caller can close the connection first.
 */
export function holdBackStatements(connection: object, isRollback: () => boolean, onHeld: () => void): () => boolean {
  // A mock of a pool may give one client to several transactions, and a second patch would restore the first.
  if (patched.has(connection)) return () => false;
  patched.add(connection);
  const methods = connection as Record<string, Method>;
  const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
  const onStop: (() => void)[] = [stop];
  let hasArrived = false;
  let hasRollbackArrived = false;
  for (const name of statementMethods) {
    // The connection may be an application's proxy, whose `get` returns a wrapper that would call `holdBack` again.
    const own = ownValue(connection, name);
    const original = own ?? (Reflect.get(Object(Object.getPrototypeOf(connection)), name, connection) as unknown);
    if (typeof original !== "function") continue;
    const holdBack = function (this: unknown, ...args: unknown[]): unknown {
      const send = (): unknown => original.apply(this, args);
      // A wrapper may pass dlock's ROLLBACK on only now, rewritten or from a queue, and it would wait for itself.
      const isOwn = isRollback() || args[0] === "ROLLBACK";
      hasRollbackArrived ||= isOwn;
      if (isOwn) return send();
      hasArrived = true;
      // A proxy may queue statements in front of this method. The ROLLBACK then waits for the earlier ones, and undoes them.
      const isAheadOfRollback = !hasRollbackArrived && methods[name] !== holdBack;
      if (isAheadOfRollback && !mayStraddleRollback(connection, name)) return send();
      onHeld();
      if (name === "queryStream") return streamOf(stopped.then(() => methods["query"]?.(...args)));
      const reply = stopped.then(send);
      // pg returns a cursor, a stream or a COPY as it is, and reports errors through that object.
      return "submit" in Object(args[0]) ? args[0] : reply;
    };
    Reflect.set(connection, name, holdBack);
    onStop.push(() => {
      // A branch may have removed its own wrapper meanwhile, which must not come back.
      if (ownValue(connection, name) !== holdBack) return;
      if (own === undefined) delete methods[name];
      else Reflect.set(connection, name, own);
    });
  }
  return () => {
    patched.delete(connection);
    for (const step of onStop) step();
    return hasArrived;
  };
}

/** Only mariadb has `batch`. Its methods other than `query` may prepare a statement, and run it after the ROLLBACK. */
function mayStraddleRollback(connection: object, name: string): boolean {
  return name !== "query" && "batch" in connection;
}

function ownValue(object: object, name: string): unknown {
  return Object.getOwnPropertyDescriptor(object, name)?.value;
}

/** mariadb creates its stream only as it sends the statement, and on a closed connection ends it without an error. */
function streamOf(rows: Promise<unknown>): Readable {
  const stream = new Readable({ objectMode: true, read() {} });
  rows.then(
    (all) => {
      for (const row of [all, null].flat()) stream.push(row);
    },
    (error: Error) => stream.destroy(error),
  );
  return Object.assign(stream, { close() {} });
}
