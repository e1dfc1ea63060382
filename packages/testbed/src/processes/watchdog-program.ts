import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { killTree } from "./process-tree.js";
import { removeFolder } from "./remove-folder.js";
import type { Leftover, WatchdogRequest } from "./watchdog.js";

const leftovers = new Map<number, Leftover>();

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {});

createInterface({ input: process.stdin })
  .on("line", (line) => {
    const { id, leftover } = JSON.parse(line) as WatchdogRequest;
    if (leftover) leftovers.set(id, leftover);
    else leftovers.delete(id);
  })
  .on("close", () => {
    void cleanUp();
  });

async function cleanUp(): Promise<void> {
  // Go in reverse order, so that each program is killed before the folder that it writes to is removed.
  for (const leftover of [...leftovers.values()].toReversed()) await remove(leftover).catch(() => {});
  process.exit();
}

async function remove(leftover: Leftover): Promise<void> {
  switch (leftover.kind) {
    case "process":
      await killTree(leftover.pid);
      break;
    case "folder":
      await removeFolder(leftover.path, leftover.undo);
      break;
    case "container": {
      const { getContainerRuntimeClient } = await import("testcontainers");
      const { dockerode } = (await getContainerRuntimeClient()).container;
      const removeContainer = (): Promise<void> =>
        dockerode.getContainer(leftover.name).remove({ force: true, v: true });
      // If the parent died while starting the container, Docker may still be creating it, so retry once.
      await removeContainer().catch(() => setTimeout(2_000).then(removeContainer));
      break;
    }
  }
}
