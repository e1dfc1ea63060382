// The entry point of a worker process.
import { setFlagsFromString } from "node:v8";
import type { LockProvider } from "@dlock/core";
import { now } from "../history/event.js";
import { History } from "../history/history.js";
import { openLocks } from "./backend-entry.js";
import { addDefect, openBackend } from "./defect.js";
import { ListenerLeakDetector } from "./listener-leak-detector.js";
import type { WorkerCommand, WorkerConfig } from "./worker-config.js";
import { sendToParent, Worker } from "./worker.js";

async function main(): Promise<void> {
  const config = JSON.parse(process.argv[2] ?? "") as WorkerConfig;
  const history = new History(config.folder, config.proc);
  // A worker is of no use once its parent has exited.
  const onDisconnect = (): void => process.exit(1);
  process.on("disconnect", onDisconnect);
  let worker: Worker | undefined;
  process.on("message", (command: WorkerCommand) => worker?.handleCommand(command));
  const end = new AbortController();
  const listeners = await ListenerLeakDetector.of(end.signal);
  const broken: LockProvider | undefined = config.defect && addDefect(await openBackend(config.entry), config.defect);
  // The calls by id briefly hold an ordinary lock with the default ttl, which a killed worker leaves behind.
  const opened = await openLocks(config.entry, config.usesTickets ? { ttl: config.ttl } : {}, broken);
  // A worker lives only for seconds, so the optimizing compiler costs more CPU time than it saves. Set the flag only
  // now, because with a V8 flag Node has to compile its built-in modules too.
  setFlagsFromString("--no-opt");
  worker = new Worker(config, history, opened, end.signal);
  sendToParent({ report: "ready" });
  await worker.work();
  await opened.close();
  const leaks = listeners.describeLeaks();
  if (leaks !== undefined) history.record({ ts: now(), proc: config.proc, op: "end", how: "heard", why: leaks });
  sendToParent({ report: "left" });
  // From here on, only a leaked timer or socket can keep the process alive.
  process.off("disconnect", onDisconnect).disconnect?.();
}

void main();
