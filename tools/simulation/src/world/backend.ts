import type { LockProvider } from "@dlock/core";
import { migrate, quorum } from "@dlock/core/combinators";
import type { Server, ServerOptions } from "../backends/server.js";
import type { Route, Simulation } from "./simulation.js";

export interface Backend {
  readonly kind: BackendKind;
  readonly servers: readonly Server[];
  /** Returns the route for a new client. In a migration, clients differ. */
  route(): Route;
}

export type BackendKind = "lease" | "session" | "quorum" | "mixed quorum" | "migration" | "mixed migration";

export const allBackends: readonly BackendKind[] = [
  "lease",
  "session",
  "quorum",
  "mixed quorum",
  "migration",
  "mixed migration",
];

/**
 * Starts the servers of a backend. A mixed one has both leases and sessions. The seed decides all that is not given.
 */
export function startBackend(
  simulation: Simulation,
  kind: BackendKind,
  options: Partial<ServerOptions> & { readonly memberTimeout?: number } = {},
): Backend {
  const { random } = simulation;
  const { memberTimeout, ...serverOptions } = options;
  const tokens = random.pick(["counter", "clock"] as const);
  const startServer = (alive: ServerOptions["alive"]): Server =>
    simulation.startServer({
      alive,
      sessionTimeoutMs: random.pick([1_000, 2_000]),
      hasQueue: alive === "session" || random.chance(0.7),
      tokens,
      ...serverOptions,
    });
  simulation.trace.add(`backend: ${kind}`);

  if (kind === "lease" || kind === "session") {
    const server = startServer(kind);
    return { kind, servers: [server], route: () => direct(server) };
  }
  if (kind === "quorum" || kind === "mixed quorum") {
    const servers = Array.from({ length: random.pick([3, 3, 3, 4, 5]) }, (_, index) =>
      startServer(kind === "mixed quorum" && index % 2 === 1 ? "session" : "lease"),
    );
    const needed = Math.floor(servers.length / 2) + 1;
    const combine: Route["combine"] = (members) => quorum(members, { memberTimeout });
    return { kind, servers, route: () => ({ servers, needed, combine }) };
  }
  const servers = [startServer("lease"), startServer(kind === "migration" ? "lease" : "session")];
  const names = random.pick([
    { from: "a", to: "b" },
    { from: "b", to: "a" },
  ]);
  const combine: Route["combine"] = (members) => {
    const [from, to] = members as [LockProvider, LockProvider];
    return migrate({ from, to, names });
  };
  // Clients that use only the old backend must never meet clients that use only the new one.
  const single = random.pick(servers);
  return { kind, servers, route: () => (random.chance(0.7) ? { servers, needed: 2, combine } : direct(single)) };
}

function direct(server: Server): Route {
  return { servers: [server], needed: 1, combine: (members) => members[0] as LockProvider };
}
