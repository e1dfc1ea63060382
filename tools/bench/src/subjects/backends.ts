import type { ServerName } from "../servers/start-server.js";
import { comparisons } from "./all-comparisons.js";

const sql = ["postgres", "mariadb"].flatMap((server) =>
  ["version", "for-update", "advisory"].map((strategy) => `${server}-${strategy}`),
);

/** The comparisons that stand for one kind of server or SQL strategy each. */
export const backendNames: readonly string[] = ["redis", "redis-quorum", ...sql, "zookeeper", "mongodb"];

/** The backends with their default strategy. */
export const defaultBackendNames: readonly string[] = backendNames.filter(
  (name) => !sql.includes(name) || name.endsWith("-version"),
);

/** Returns the server of a backend, and what to append to its URL. Throws if the name is unknown. */
export function backendOf(name: string): { readonly server: ServerName; readonly query: string } {
  const server = comparisons.find((each) => each.name === name)?.server;
  if (server === undefined || !backendNames.includes(name)) throw new Error(`--only takes ${backendNames.join(", ")}.`);
  return { server, query: sql.includes(name) ? `?strategy=${name.slice(server.length + 1)}` : "" };
}
