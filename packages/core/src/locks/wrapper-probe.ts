// A wrapper around `Locks`, such as a tracing proxy, copies no private member. To find the instance behind it, a probe
// makes a harmless call on the wrapper, and the instance at which that call arrives reports itself.
import type { Locks } from "../api/locks.js";
import { sharedByCopies, sharedByOtherVersions } from "../copies/shared.js";
import { invoke } from "../time/with-deadline.js";

/** An instance, and a key as that instance receives it. */
export interface ProbedKey {
  readonly locks: Locks;
  readonly key: string;
}

/** Each of these is defined only while its probe runs. */
interface Probes {
  instances?: Set<Locks> | undefined;
  keys?: ProbedKey[] | undefined;
}

const probes = sharedByCopies<Probes>("probes", {});

/**
 * Returns the one instance to which a wrapper forwards `on`, which is synchronous and sends nothing. The result is not
 * cached, because a wrapper may change its target.
 */
export function probeInstance(wrapper: Locks): Locks | undefined {
  const reached = instancesBehind(wrapper, probes);
  return reached.size === 1 ? [...reached][0] : undefined;
}

/** True if `locks` is an instance of another version of this package, or a wrapper around one. */
export function reachesOtherVersion(locks: Locks): boolean {
  const theirs = sharedByOtherVersions("probes") as readonly (Probes | undefined)[];
  return theirs.some((reports) => reports !== undefined && instancesBehind(locks, reports).size > 0);
}

function instancesBehind(wrapper: Locks, reports: Probes): ReadonlySet<Locks> {
  const reached = new Set<Locks>();
  reports.instances = reached;
  // A test double may lack `on`, and a generic wrapper may have made it async.
  const probe = async () => wrapper.on("tickEnded", () => {});
  probe()
    .then((unsubscribe) => unsubscribe())
    .catch(() => {});
  reports.instances = undefined;
  return reached;
}

/** Returns what `wrapper.tryAcquire(key)` reaches, or `undefined` unless it immediately reaches exactly one key. */
export function probeKey(wrapper: Locks, key: string): ProbedKey | undefined {
  const reached: ProbedKey[] = [];
  probes.keys = reached;
  // If the wrapper forwards later, the signal rejects that call. If it also drops the signal, the lock is released.
  invoke(() => wrapper.tryAcquire(key, { signal: AbortSignal.abort() }))
    .then((lock) => lock?.release())
    .catch(() => {});
  probes.keys = undefined;
  return reached.length === 1 ? reached[0] : undefined;
}

/** Tells a running probe that `on` has reached this instance. */
export function reportInstance(locks: Locks): void {
  probes.instances?.add(locks);
}

/** Tells a running probe that `tryAcquire` has reached this key. Returns false if the call is not a probe. */
export function reportKey(locks: Locks, key: string): boolean {
  probes.keys?.push({ locks, key });
  return probes.keys !== undefined;
}
