import { setTimeout as sleep } from "node:timers/promises";
import { startRedis, type StartedRedis } from "@dlock/testbed";
import type { Fault } from "../fault.js";

/** How long a replica may take to synchronize with its primary. */
const timeoutMs = 10_000;

interface MovableLink {
  moveTo(port: number): void;
}

/**
 * Simulates a failover behind a proxy or a virtual IP address. The workers' address switches to a replica, which
 * becomes the primary, while the old primary keeps its connections. Healing switches the address back.
 */
export function addressMoved(
  original: StartedRedis,
  clientLinks: readonly MovableLink[],
  config: Parameters<typeof startRedis>[0],
): Fault {
  return {
    name: "address-moved",
    mayForgetHolds: true,
    // Replication is asynchronous, so the promoted replica may lack the old primary's last tokens.
    losesTokens: true,
    async inject() {
      const replacement = await startRedis(config);
      await follow(replacement, original);
      await move(original, replacement, clientLinks);
      return async () => {
        await waitForSync(original);
        await move(replacement, original, clientLinks);
        await replacement.stop();
      };
    },
  };
}

async function follow(replica: StartedRedis, primary: StartedRedis): Promise<void> {
  await replica.client.replicaof(primary.host, primary.port);
  await waitForSync(replica);
}

async function waitForSync(replica: StartedRedis): Promise<void> {
  for (const end = performance.now() + timeoutMs; performance.now() < end; await sleep(20)) {
    if ((await replica.info("replication"))["master_link_status"] === "up") return;
  }
  throw new Error("The replica did not synchronize with its primary in time.");
}

async function move(from: StartedRedis, to: StartedRedis, clientLinks: readonly MovableLink[]): Promise<void> {
  for (const link of clientLinks) link.moveTo(to.port);
  await to.client.replicaof("NO", "ONE");
  await from.client.replicaof(to.host, to.port);
}
