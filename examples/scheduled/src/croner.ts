import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { Cron } from "croner";
import { sendReport } from "./report.ts";

const locks = await createLocks();
const job = new Cron("*/2 * * * * *", { catch: (error) => console.error(error) }, async (job) => {
  await once(locks, "report", { next: job.nextRun() }, sendReport);
});

process.once("SIGTERM", () => {
  job.stop();
  void locks.close({ grace: 20_000 });
});
console.log("croner is ready");
