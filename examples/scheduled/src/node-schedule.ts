import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import schedule from "node-schedule";
import { sendReport } from "./report.ts";

const locks = await createLocks();
const job: schedule.Job = schedule.scheduleJob("*/2 * * * * *", () =>
  once(locks, "report", { next: job.nextInvocation() }, sendReport),
);
job.on("error", console.error);

process.once("SIGTERM", () => {
  job.cancel();
  void locks.close({ grace: 20_000 });
});
console.log("node-schedule is ready");
