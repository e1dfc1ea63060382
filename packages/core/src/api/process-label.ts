import { hostname } from "node:os";
import { isMainThread, threadId } from "node:worker_threads";

/** Returns the default `owner`: `host:pid`, or `host:pid/thread` in a worker thread. */
export function processLabel(): string {
  return `${hostname()}:${process.pid}${isMainThread ? "" : `/${threadId}`}`;
}
