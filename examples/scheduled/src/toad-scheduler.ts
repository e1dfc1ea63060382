import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { AsyncTask, SimpleIntervalJob, ToadScheduler } from "toad-scheduler";
import { sendReport } from "./report.ts";

const locks = await createLocks();
const every = 2_000;
const task = new AsyncTask("report", () => once(locks, "report", { every }, sendReport));
const scheduler = new ToadScheduler();
scheduler.addSimpleIntervalJob(new SimpleIntervalJob({ milliseconds: every }, task));

process.once("SIGTERM", () => {
  scheduler.stop();
  void locks.close({ grace: 20_000 });
});
console.log("toad-scheduler is ready");
