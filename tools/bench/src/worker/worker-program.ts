// A process that measures one subject, isolated from the code, memory and connections of the other subjects.
import { comparisons } from "../subjects/all-comparisons.js";
import type { ConnectForeignLoad } from "../subjects/subject.js";
import type { OpenLocker } from "../subjects/locker.js";
import type { WorkerMethods, WorkerReply, WorkerRequest, WorkerSubject } from "./job.js";
import { countRoundTrips } from "./count-round-trips.js";
import { runFirstLock } from "./run-first-lock.js";
import { runHolds } from "./run-holds.js";
import { type ConnectedLoad, connectLoad } from "./run-load.js";
import { runWaiters } from "./run-waiters.js";

const selected = JSON.parse(process.argv[2] ?? "") as WorkerSubject;
const subject = comparisons
  .find(({ name }) => name === selected.comparison)
  ?.subjects.find(({ name }) => name === selected.subject);
if (subject === undefined) throw new Error(`${selected.comparison} has no subject "${selected.subject}".`);
let loaded: Promise<OpenLocker> | undefined;
let connectForeign: ConnectForeignLoad | undefined;
let connected: ConnectedLoad | undefined;

const load = (): Promise<OpenLocker> => {
  if ("start" in subject) throw new Error(`${subject.name} does not run on Node.`);
  return (loaded ??= subject.load(selected.core));
};

const methods: WorkerMethods = {
  connect: async (job) => {
    if ("start" in subject) connectForeign ??= subject.start();
    connected = connectForeign ? await connectForeign(job) : await connectLoad(await load(), job);
  },
  run: (timing) => {
    if (connected === undefined) throw new Error("Call connect before run.");
    return connected.run(timing);
  },
  disconnect: async () => {
    await connected?.disconnect();
    connected = undefined;
  },
  countRoundTrips: async (...args) => countRoundTrips(await load(), ...args),
  measure: async ({ url, key, work }) => {
    if (work.task === "first-lock") return runFirstLock(load, url, key);
    const run = work.task === "holds" ? runHolds : runWaiters;
    return run(await load(), url, work.count, key);
  },
};

async function handle({ method, args }: WorkerRequest): Promise<WorkerReply> {
  try {
    return { value: await Reflect.apply(methods[method], methods, args) };
  } catch (error) {
    return { error: error instanceof Error ? (error.stack ?? "") : String(error) };
  }
}

process.on("disconnect", () => process.exit());
process.on("message", (request: WorkerRequest) => {
  void handle(request).then((reply) => process.send?.(reply));
});
