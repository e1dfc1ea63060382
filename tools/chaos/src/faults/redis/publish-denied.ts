import type { Fault } from "../fault.js";
import { type AdminClient, countRejections } from "./admin-client.js";

/** Revokes a user's permission to publish, so that waiters get no notifications. No hold may be lost. */
export function publishDenied(servers: readonly AdminClient[], user: string): Fault {
  const change = (permission: string) =>
    Promise.all(servers.map((server) => server.call("ACL", "SETUSER", user, permission)));
  return {
    name: "publish-denied",
    mustKeepHolds: true,
    // Without a notification, a waiter discovers its grant only at its next poll.
    deadWaiterDelayMs: 5_200,
    async inject() {
      const before = await countRejections(servers, "publish");
      await change("-publish");
      return async () => {
        await change("+publish");
        return (await countRejections(servers, "publish")) > before;
      };
    },
  };
}
