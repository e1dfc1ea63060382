// Three instances of a service elect a leader. The first leader is killed, and another instance takes over.
import cluster from "node:cluster";
import { createLocks } from "@dlock/core";
import { leader } from "@dlock/core/recipes";
import { lockUrl } from "./lock-url.js";

async function runForLeader(instance: string): Promise<void> {
  const locks = await createLocks(lockUrl);
  // A crashed leader is replaced after 3 s. A leader that cannot renew steps down after 2 s, so terms do not overlap.
  const election = leader(locks, "scheduler", { lease: 3_000, renewDeadline: 2_000, retry: 500, owner: instance });
  for await (const term of election.terms()) {
    process.send?.(`${instance} is the leader, with fencing token ${term.fencingToken}`);
    // A real leader would do its work here, until the signal aborts at the end of its term.
    await new Promise((resolve) => term.signal.addEventListener("abort", resolve));
  }
}

if (cluster.isPrimary) {
  for (const name of ["instance 1", "instance 2", "instance 3"]) cluster.fork({ INSTANCE: name });
  let terms = 0;
  cluster.on("message", (worker, message) => {
    console.log(message);
    terms += 1;
    if (terms === 1) {
      console.log("killing the leader");
      worker.process.kill("SIGKILL");
    } else {
      for (const instance of Object.values(cluster.workers ?? {})) instance?.process.kill("SIGKILL");
    }
  });
} else {
  await runForLeader(process.env["INSTANCE"] ?? "");
}
