/** The connection behind an executor, if its library shows it. Unlike the executor, it outlives a transaction. */
export const executorConnections: WeakMap<object, object> = new WeakMap();
