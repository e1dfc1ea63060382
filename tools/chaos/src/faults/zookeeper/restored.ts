import type { ZooKeeperEnsemble } from "@dlock/testbed";
import type { Fault } from "../fault.js";

/**
 * Takes a backup, forces a leader election, and then restores all servers from the backup. Holds may be forgotten, but
 * no fencing token may be issued twice.
 */
export function restored(ensemble: ZooKeeperEnsemble): Fault {
  return {
    name: "restored",
    mayForgetHolds: true,
    pausesSessionExpiry: true,
    async inject() {
      const restore = await ensemble.backUp();
      const leader = await ensemble.leader();
      await leader.server.restart({ keepData: true });
      await ensemble.settle();
      return async () => {
        await restore();
        await ensemble.settle();
      };
    },
  };
}
