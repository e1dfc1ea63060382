import type { Fault } from "../fault.js";
import { type Administrator, refusals } from "./refusals.js";

/** Takes the right to publish from a user, so that no waiter hears of its turn. That must not cost a hold. */
export function publishDenied(servers: readonly Administrator[], user: string): Fault {
  const change = (right: string) => Promise.all(servers.map((server) => server.call("ACL", "SETUSER", user, right)));
  return {
    name: "publish-denied",
    sparesHolds: true,
    // A grant that cannot be announced waits for the next poll of its waiter.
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
