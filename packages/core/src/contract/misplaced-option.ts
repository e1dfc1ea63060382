import { LockConfigError } from "../errors/errors.js";

/** The names of the options of `createLocks`. */
export const locksFields: readonly string[] = [
  "ttl",
  "waitTimeout",
  "backendTimeout",
  "owner",
  "prefix",
  "require",
  "on",
  "connect",
];

const usersPrefix = "what goes in front of every key, on every backend, is createLocks(…, { prefix })";

/** Options that are easily given in the wrong place, and what to write instead. */
const rightPlaces: Readonly<Record<string, string>> = {
  prefix: `no prefix here: ${usersPrefix}; a backend's own space is "namespace" in Redis, the chroot in a URL of ZooKeeper, "schema" and "table" in SQL`,
  namespace: `no namespace here: it is Redis' own space, an option in the URL or entry for createLocks, { url, namespace }, and in redisProvider({ url }, { namespace }); ${usersPrefix}`,
};

/** Options of one backend, which stand beside its URL. */
const entryOptions = ["password", "passwordFile", "tls", "strategy", "connections", "schema", "table", "adapter"];
const urlParts = ["host", "port", "user", "username", "db", "database"];

/** Returns the `accepted` text of the error for an option that is not known here. */
export function acceptedInstead(field: string, fields: readonly string[]): string {
  if (Object.hasOwn(rightPlaces, field)) return rightPlaces[field] as string; // just seen
  if (fields === locksFields && entryOptions.includes(field)) {
    return `it beside the URL of its backend: createLocks({ url, ${field} })`;
  }
  if (urlParts.includes(field)) {
    return `no ${field} here: the URL says it, as in scheme://[user:password@]host[:port]/database`;
  }
  return fields.length === 0 ? "no options here" : `only ${fields.join(", ")}`;
}

/**
 * Throws `LockConfigError` for options of `createLocks` that were given to a backend: dlock must not guess for which of
 * the two they are.
 */
export function refuseLocksOptions(path: (field: string) => string, options: Iterable<string>): void {
  for (const field of options) {
    if (!locksFields.includes(field)) continue;
    const accepted = rightPlaces[field] ?? `it in the options of createLocks: createLocks(…, { ${field} })`;
    throw new LockConfigError(path(field), field, accepted);
  }
}
