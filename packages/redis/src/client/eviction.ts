import { LockConfigError } from "@dlock/core";
import { fieldOf } from "./driver/server-info.js";

/** Returns a warning if the `INFO` reply shows a policy that evicts locks. */
export function evictionRisk(info: string): string | undefined {
  const policy = fieldOf(info, "maxmemory_policy");
  // Redis Enterprise has a memory limit but does not report it, so only a reported 0 makes the policy harmless.
  if (policy === undefined || policy === "noeviction" || fieldOf(info, "maxmemory") === "0") return undefined;
  return `redis may forget locks when its memory is full: maxmemory-policy is ${policy}, locks need noeviction`;
}

/** Throws `LockConfigError` if the `INFO` reply shows a policy that evicts locks. */
export function refuseEviction(info: string): void {
  const risk = evictionRisk(info);
  if (risk === undefined) return;
  const message =
    `${risk}. An evicted lock gets a second holder. ` +
    "Run CONFIG SET maxmemory-policy noeviction and put that into redis.conf, or change the eviction policy in your service's settings, or use another server for locks. " +
    'To accept the risk, add ?eviction=allow to the URL, or pass the option eviction: "allow" to the provider.';
  throw new LockConfigError({ field: "eviction", value: "refuse", accepted: '"allow" for this server', message });
}
