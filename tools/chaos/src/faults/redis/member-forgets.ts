import { setTimeout as sleep } from "node:timers/promises";
import type { Link, StartedRedis } from "@dlock/testbed";
import type { Fault } from "../fault.js";

/** Makes a member with `appendonly` look an hour old to new connections. See the LAYOUT.md of `@dlock/redis`. */
export async function backdate({ client }: StartedRedis): Promise<void> {
  await client.set("{0}\0dlock:first-seen", Date.now() - 3_600_000);
}

/**
 * Cuts half of the workers off from one of three members, so that their locks are on a bare majority. One member of
 * that majority then restarts empty, out of their reach. The other workers find those locks free on two members.
 */
export function memberForgets(
  members: readonly StartedRedis[],
  clientLinks: readonly { readonly each: readonly Link[] }[],
): Fault {
  return {
    name: "member-forgets",
    mayForgetHolds: true,
    promise: "one-holder",
    losesTokens: true,
    isInstant: true,
    async inject({ random, environment: { ttl } }) {
      const restarted = random.pick(members);
      const missed = random.pick(members.filter((member) => member !== restarted));
      const cutOff = clientLinks.filter((_, index) => index % 2 === 0);
      const linksTo = (member: StartedRedis) => cutOff.flatMap(({ each }) => each[members.indexOf(member)] ?? []);
      for (const link of linksTo(missed)) link.cut();
      // The locks that those workers can no longer release there have to expire.
      await sleep(ttl);
      for (const link of linksTo(restarted)) link.cut();
      await restarted.server.restart({ keepData: false });
      return async () => {
        // After a ttl, the member has forgotten no lease that is still running, so the next fault can strike another.
        await sleep(ttl);
        await backdate(restarted);
        await restarted.client.call("CLIENT", "KILL", "TYPE", "normal");
        for (const link of [missed, restarted].flatMap(linksTo)) link.heal();
      };
    },
  };
}
