// A process that measures one subject, so that no other one's code, memory or connections are in its way.
import { comparisons } from "../subjects/all-comparisons.js";
import type { OpenLocker } from "../subjects/locker.js";
import type { RunForeignLoad } from "../subjects/subject.js";
import type { Job, JobResult, WorkerSubject } from "./job.js";
import { runFirstLock } from "./run-first-lock.js";
import { runHolds } from "./run-holds.js";
import { runLoad } from "./run-load.js";
import { runWaiters } from "./run-waiters.js";

const wanted = JSON.parse(process.argv[2] ?? "") as WorkerSubject;
const subject = comparisons
  .find(({ name }) => name === wanted.comparison)
  ?.subjects.find(({ name }) => name === wanted.subject);
if (subject === undefined) throw new Error(`there is no subject ${wanted.subject} in ${wanted.comparison}`);
let loaded: Promise<OpenLocker> | undefined;
let started: Promise<RunForeignLoad> | undefined;

const perform = async ({ url, key, work, ...times }: Job): Promise<JobResult> => {
  if ("start" in subject) {
    if (work.task !== "load") throw new Error(`${subject.name} does no ${work.task}`);
    return { sample: await (await (started ??= subject.start()))(url, work, key, times) };
  }
  const load = () => subject.load(wanted.core);
  if (work.task === "first-lock") return { figures: await runFirstLock(load, url, key) };
  const open = await (loaded ??= load());
  if (work.task === "load") return { sample: await runLoad(open, url, work, key, times) };
  const run = work.task === "holds" ? runHolds : runWaiters;
  return { figures: await run(open, url, work.count, key) };
};

process.on("disconnect", () => process.exit());
process.on("message", (job: Job) => {
  void perform(job)
    .catch((error: unknown): JobResult => ({ error: error instanceof Error ? (error.stack ?? "") : String(error) }))
    .then((result) => process.send?.(result));
});
