import { BroadcastChannel, isMainThread, threadId } from "node:worker_threads";
import { processLabel } from "../../api/lock-request.js";
import { delay } from "../../time/delay.js";

/** The broadcast channel on which the threads of this process ping each other. */
const name = "dlock.threads";
/**
 * Even an idle thread may reply late, because from Node 22 on, its first message loads a large part of Node. A thread
 * that is busy for longer than this misses the ping although it still holds its lock. The warning mentions that.
 */
const responseTimeoutMs = 2_000;
/** The timeout is counted in steps, so that a stall of the pinging thread or of the machine uses up only one of them. */
const stepMs = 100;

let channel: BroadcastChannel | undefined;

/** Makes this worker thread reply to pings, so that other threads can check that it is alive. */
export function replyToPings(): void {
  if (isMainThread || channel !== undefined) return;
  const own = new BroadcastChannel(name);
  channel = own;
  own.onmessage = (event) => {
    if ((event as { data?: unknown }).data === threadId) own.postMessage(`${threadId} runs`);
  };
  own.unref();
}

/**
 * If `owner` is the label of another worker thread of this process, pings that thread and resolves with its ID if it
 * does not reply. A terminated worker never releases its locks.
 */
export async function unresponsiveThread(owner: string): Promise<number | undefined> {
  const [processPart, number] = owner.split("/");
  const thread = Number(number);
  if (processPart !== processLabel().split("/")[0] || number === undefined || thread === threadId) return undefined;
  const pingChannel = new BroadcastChannel(name);
  try {
    let hasReplied = false;
    pingChannel.onmessage = (event) => {
      if ((event as { data?: unknown }).data === `${thread} runs`) hasReplied = true;
    };
    pingChannel.unref();
    pingChannel.postMessage(thread);
    for (let waitedMs = 0; waitedMs < responseTimeoutMs; waitedMs += stepMs) {
      await delay(stepMs, { background: true });
      if (hasReplied) return undefined;
    }
    return thread;
  } finally {
    pingChannel.close();
  }
}
