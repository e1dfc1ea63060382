import type { ZooKeeperEnsemble } from "@dlock/testbed";
import type { Fault } from "../fault.js";

/** All servers lose what happened since a backup, and a new leader was elected since. Holds may be forgotten by that, but no token may be given again. */
export function restored(ensemble: ZooKeeperEnsemble): Fault {
  return {
    name: "restored",
    forgets: true,
    keepsSessions: true,
    async strike() {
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
