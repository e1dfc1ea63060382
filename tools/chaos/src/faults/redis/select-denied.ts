import type { Fault, Scene } from "../fault.js";
import { type Administrator, refusals } from "./refusals.js";

/**
 * Revokes a user's permission to run SELECT, and closes half of its connections. When they reconnect, they cannot
 * switch to their database.
 */
export function selectDenied(servers: readonly Administrator[], user: string): Fault {
  const everywhere = <Value>(work: (server: Administrator) => Promise<Value>): Promise<readonly Value[]> =>
    Promise.all(servers.map(work));
  return {
    name: "select-denied",
    async strike({ random }) {
      const before = await refusals(servers, "select");
      await everywhere((server) => server.call("ACL", "SETUSER", user, "-select"));
      await everywhere((server) => cutHalf(server, user, random));
      return async () => {
        const refused = await refusals(servers, "select");
        await everywhere((server) => server.call("ACL", "SETUSER", user, "+select"));
        // Close the connections that are stuck in the wrong database. Otherwise all workers could end up there
        // together, and the next occurrence of this fault would test nothing.
        await everywhere((server) => server.call("CLIENT", "KILL", "USER", user));
        return refused > before;
      };
    },
  };
}

async function cutHalf(server: Administrator, user: string, random: Scene["random"]): Promise<void> {
  const clients = String(await server.call("CLIENT", "LIST")).split("\n");
  const theirs = clients.filter((line) => line.includes(` user=${user} `));
  const order = new Map(theirs.map((line) => [line, random.next()]));
  theirs.sort((one, other) => (order.get(one) ?? 0) - (order.get(other) ?? 0));
  for (const line of theirs.slice(0, Math.ceil(theirs.length / 2))) {
    await server.call("CLIENT", "KILL", "ID", Number(/\bid=(\d+)/.exec(line)?.[1]));
  }
}
