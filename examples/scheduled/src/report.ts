import { setTimeout as sleep } from "node:timers/promises";

/** A sample job that takes a moment and logs which process runs it. */
export async function sendReport(): Promise<void> {
  const log = (event: string) => console.log(`${new Date().toISOString()} report ${event} in process ${process.pid}`);
  log("begins");
  await sleep(300);
  log("ends");
}
