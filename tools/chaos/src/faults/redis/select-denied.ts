import type { Fault, FaultContext } from "../fault.js";
import { type AdminClient, countRejections } from "./admin-client.js";

/**
 * Revokes a user's permission to run SELECT, and closes half of its connections. When they reconnect, they cannot
 * switch to their database.
 */
export function selectDenied(servers: readonly AdminClient[], user: string): Fault {
  const runOnAll = <Value>(work: (server: AdminClient) => Promise<Value>): Promise<readonly Value[]> =>
    Promise.all(servers.map(work));
  return {
    name: "select-denied",
    async inject({ random }) {
      const before = await countRejections(servers, "select");
      await runOnAll((server) => server.call("ACL", "SETUSER", user, "-select"));
      await runOnAll((server) => cutHalf(server, user, random));
      return async () => {
        const refused = await countRejections(servers, "select");
        await runOnAll((server) => server.call("ACL", "SETUSER", user, "+select"));
        // Close the connections that are stuck in the wrong database. Otherwise all workers could end up there
        // together, and the next occurrence of this fault would test nothing.
        await runOnAll((server) => server.call("CLIENT", "KILL", "USER", user));
        return refused > before;
      };
    },
  };
}

async function cutHalf(server: AdminClient, user: string, random: FaultContext["random"]): Promise<void> {
  const clients = String(await server.call("CLIENT", "LIST")).split("\n");
  const userClients = clients.filter((line) => line.includes(` user=${user} `));
  const order = new Map(userClients.map((line) => [line, random.next()]));
  userClients.sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0));
  for (const line of userClients.slice(0, Math.ceil(userClients.length / 2))) {
    await server.call("CLIENT", "KILL", "ID", Number(/\bid=(\d+)/.exec(line)?.[1]));
  }
}
