import type { ZooKeeperEnsemble } from "@dlock/testbed";

const maxAttempts = 3;

/**
 * Resolves when the ensemble has a leader and commits a write.
 *
 * ZooKeeper 3.8 can get stuck if the followers leave a paused leader and rejoin before it notices. They never
 * acknowledge what it proposed in between, nor any later proposal. This state was seen to last for 20 seconds, until
 * the next fault, so this function restarts the leader as an operator would.
 */
export async function waitUntilServing(ensemble: ZooKeeperEnsemble): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    await ensemble.settle();
    const leader = await ensemble.leader();
    try {
      // Reading the clock writes to a node, so it proves that writes commit.
      await leader.tree.clock();
      return;
    } catch (error) {
      if (attempt === maxAttempts) throw error;
      console.log(`  Restarting the ZooKeeper leader, because it commits no writes: ${(error as Error).message}`);
      await leader.server.restart({ keepData: true });
    }
  }
}
