import { BroadcastChannel, isMainThread, threadId } from "node:worker_threads";
import { processLabel } from "../api/process-label.js";
import { delay } from "../time/delay.js";

/** All threads of this process hear it. */
const name = "dlock.threads";
/** ms; a thread that computes for longer holds its lock all the same, which the warning says. */
const answerTime = 500;

let channel: BroadcastChannel | undefined;

/** Lets the other threads of this process find out that this worker thread runs. */
export function answerThreads(): void {
  if (isMainThread || channel !== undefined) return;
  const own = (channel = new BroadcastChannel(name));
  own.onmessage = (event) => {
    if ((event as { data?: unknown }).data === threadId) own.postMessage(`${threadId} runs`);
  };
  own.unref();
}

/** Resolves with the number of the worker thread of this process that has this label, if it does not answer: one that was terminated releases nothing. */
export async function silentThread(owner: string): Promise<number | undefined> {
  const [ofProcess, number] = owner.split("/");
  const thread = Number(number);
  if (ofProcess !== processLabel().split("/")[0] || number === undefined || thread === threadId) return undefined;
  const asking = new BroadcastChannel(name);
  try {
    const answer = new Promise<undefined>((resolve) => {
      asking.onmessage = (event) => (event as { data?: unknown }).data === `${thread} runs` && resolve(undefined);
    });
    asking.unref();
    asking.postMessage(thread);
    return await Promise.race([answer, delay(answerTime, { background: true }).then(() => thread)]);
  } finally {
    asking.close();
  }
}
