import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import cron from "node-cron";
import { sendReport } from "./report.ts";

const locks = await createLocks();
const job = cron.schedule("*/2 * * * * *", ({ task }) =>
  once(locks, "report", { next: task?.getNextRun() }, sendReport),
);

process.once("SIGTERM", () => {
  void job.stop();
  void locks.close({ grace: 20_000 });
});
console.log("node-cron is ready");
