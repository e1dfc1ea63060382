import { monotonicNow } from "../../time/clock.js";

/** Renewals and polls take less than this share of one CPU. */
const maxIdleCpuShare = 0.1;

/**
 * The calls that have waited long for a lock that another process holds. While there is one, this process does not
 * count as idle: a holder that makes such a call looks idle, but will continue.
 */
export const foreignWaits: Set<object> = new Set();

let callCount = 0;

/**
 * Records a call for a lock as activity. A holder whose work consists of taking other locks would otherwise look idle,
 * because Node does not list dlock's timers and sockets as active.
 */
export function countLockCall(): void {
  callCount += 1;
}

/** Tells whether this process has anything left to do, apart from waiting for dlock. */
export class IdleCheck {
  readonly #since = monotonicNow();
  readonly #cpuMs = cpuTimeMs();
  readonly #callCount = callCount;

  /** True if no timer or I/O is pending, and the process has used hardly any CPU since this object was created. */
  isIdle(): boolean {
    if (foreignWaits.size > 0 || callCount > this.#callCount) return false;
    const elapsedMs = monotonicNow() - this.#since;
    // Work in the thread pool, such as hashing or compression, is not listed as a resource.
    const cpuMs = cpuTimeMs();
    if (cpuMs === undefined || this.#cpuMs === undefined) return false;
    if (cpuMs - this.#cpuMs > maxIdleCpuShare * elapsedMs) return false;
    // dlock keeps the process alive with a single timer.
    const resources = process.getActiveResourcesInfo().filter((name) => !isStream(name));
    return resources.join() === "Timeout" && hasOnlyIdleStreams();
  }
}

function cpuTimeMs(): number | undefined {
  try {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1_000;
  } catch {
    // A runtime that only imitates Node may not measure it, and then never counts as idle.
    return undefined;
  }
}

function isStream(resource: string): boolean {
  return resource === "PipeWrap" || resource === "TTYWrap";
}

/** Node lists the standard streams even while they are unused, and under the same name as a Unix socket. */
function hasOnlyIdleStreams(): boolean {
  const countStreams = (): number => process.getActiveResourcesInfo().filter(isStream).length;
  const outputCount = [process.stdout, process.stderr].filter((stream) => "unref" in stream).length;
  const otherCount = countStreams() - outputCount;
  if (otherCount !== 1) return otherCount < 1;
  // Reading this property opens stdin if it was not open, so it comes last and the streams are counted again.
  const { stdin } = process;
  const isRead = stdin.readableFlowing === true || stdin.listenerCount("readable") > 0;
  return "unref" in stdin && !stdin.destroyed && !isRead && countStreams() === outputCount + 1;
}
