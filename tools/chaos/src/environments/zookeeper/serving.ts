import type { ZooKeeperEnsemble } from "@dlock/testbed";

const attempts = 3;

/**
 * Resolves when the ensemble has a leader and commits a write. In ZooKeeper 3.8 a leader and its followers may agree on nothing any more:
 * the followers leave a leader that stands still, and come back to it before it has noticed. What it proposed meanwhile is never
 * acknowledged, and nothing after it either. This lasted for 20 s and until the next fault, so the leader is restarted, as an operator would
 * do.
 */
export async function untilServing(ensemble: ZooKeeperEnsemble): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    await ensemble.settle();
    const leader = await ensemble.leader();
    try {
      // Reading the clock writes to a node.
      await leader.tree.clock();
      return;
    } catch (error) {
      if (attempt === attempts) throw error;
      console.log(`  zookeeper has a leader, but commits nothing; it is restarted: ${(error as Error).message}`);
      await leader.server.restart({ keepData: true });
    }
  }
}
