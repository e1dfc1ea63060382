import type { Fault } from "../fault.js";
import { type Administrator, refusals } from "./refusals.js";

/** Revokes a user's permission to publish, so that waiters get no notifications. No hold may be lost. */
export function publishDenied(servers: readonly Administrator[], user: string): Fault {
  const change = (right: string) => Promise.all(servers.map((server) => server.call("ACL", "SETUSER", user, right)));
  return {
    name: "publish-denied",
    sparesHolds: true,
    // Without a notification, a waiter discovers its grant only at its next poll.
    deadWaiter: 5_200,
    async strike() {
      const before = await refusals(servers, "publish");
      await change("-publish");
      return async () => {
        await change("+publish");
        return (await refusals(servers, "publish")) > before;
      };
    },
  };
}
