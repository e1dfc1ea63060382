import { mostMembers } from "../combinators/quorum/quorum.js";
import { mostRoutes } from "../combinators/route.js";
import { checkCount, checkFields, checkPlain } from "../contract/check.js";
import { refuseLocksOptions } from "../contract/misplaced-option.js";
import { checkText } from "../contract/text.js";
import { LockConfigError } from "../errors/errors.js";
import { urlOfAddress } from "./bare-address.js";
import { childPath } from "./config-path.js";
import type { BackendConfig, BackendRef, Config } from "./config.js";

/** Finds the scheme of a URL. A single letter is a Windows drive. */
export const urlScheme: RegExp = /^([a-z][a-z\d+.-]+):/i;

/** Returns the scheme of a URL, without the colon; empty if it has none. */
export function schemeOf(url: string): string {
  return urlScheme.exec(url)?.[1]?.toLowerCase() ?? "";
}

const nameOfBackend = /^[\w-]+$/;
const mostLevels = 10;
/** The fields that say what kind an entry is: it has exactly one of them. */
export const entryKinds = ["url", "quorum", "migrate"] as const;

/** Checks a configuration, except the options that only adapters know. Throws a `LockConfigError` that names the path. */
export function checkConfig(config: unknown): Config {
  if (!isObject(config)) throw new LockConfigError("configuration", config, "an object with backends");
  checkFields("configuration", config, ["$schema", "backends", "default", "routes"]);
  const { backends, routes = {} } = config;
  if (!isObject(backends) || Object.keys(backends).length === 0) {
    throw new LockConfigError("backends", backends, 'backends by name, such as { "main": "redis://localhost" }');
  }
  const names = Object.keys(backends);
  for (const [name, member] of Object.entries(backends)) checkBackend(name, member, names);
  checkLevels(backends as Config["backends"]);
  if (config["default"] !== undefined || names.length > 1) checkName("default", config["default"], names);
  if (!isObject(routes)) throw new LockConfigError("routes", routes, "names of backends by key pattern");
  checkCount("routes", Object.keys(routes).length, mostRoutes);
  for (const [pattern, name] of Object.entries(routes)) checkName(childPath("routes", pattern), name, names);
  return config as unknown as Config; // checked above, field by field
}

function checkBackend(name: string, member: unknown, names: readonly string[]): void {
  if (!nameOfBackend.test(name)) {
    throw new LockConfigError("backends", name, "names of letters, digits, _ and -");
  }
  const path = childPath("backends", name);
  if (typeof member === "string") checkUrl(path, member);
  else checkEntry(path, member, names);
}

function checkMember(path: string, member: unknown, names: readonly string[]): void {
  if (typeof member !== "string") checkEntry(path, member, names);
  else if (urlScheme.test(member)) checkUrl(path, member);
  else checkName(path, member, names);
}

/**
 * Checks one entry at `path`, which may refer to the backends in `names`. Throws a `LockConfigError` that names the
 * path.
 */
export function checkEntry(path: string, entry: unknown, names: readonly string[]): BackendConfig {
  const kind = isObject(entry) ? entryKinds.filter((each) => each in entry) : [];
  if (!isObject(entry) || kind.length !== 1) {
    throw new LockConfigError(path || "entry", entry, "a URL, or an object with one of url, quorum and migrate");
  }
  checkPlain(path || "entry", entry);
  checkCount(path, path.match(/(?:^|\.)(?:quorum|migrate)\b/g)?.length ?? 0, mostLevels);
  const { url, quorum, migrate, adapter, require: _, ...options } = entry;
  refuseLocksOptions((field) => childPath(path, field), placedFields(url, Object.keys(options)));
  if (adapter !== undefined) checkText(childPath(path, "adapter"), adapter, undefined, Number.POSITIVE_INFINITY);
  if (kind[0] === "url") checkUrl(childPath(path, "url"), url);
  if (kind[0] === "quorum") {
    const at = childPath(path, "quorum");
    if (!Array.isArray(quorum) || quorum.length < 3) throw new LockConfigError(at, quorum, "three backends or more");
    checkCount(at, quorum.length, mostMembers);
    quorum.forEach((member, index) => checkMember(childPath(at, index), member, names));
  }
  if (kind[0] === "migrate") {
    const at = childPath(path, "migrate");
    if (!isObject(migrate)) throw new LockConfigError(at, migrate, "{ from, to }, two backends");
    checkFields(at, migrate, ["from", "to"]);
    for (const side of ["from", "to"]) checkMember(childPath(at, side), migrate[side], names);
  }
  return entry as unknown as BackendConfig; // checked above
}

function checkUrl(path: string, url: unknown): void {
  if (typeof url !== "string" || !urlScheme.test(url)) {
    const meant = typeof url === "string" ? urlOfAddress(url) : undefined;
    throw new LockConfigError(
      path,
      url,
      meant ?? "a URL with a scheme, such as redis://localhost:6379 or sqlite:./locks.db",
    );
  }
  // Others would leave them out, or encode them, and have their locks in another place.
  if (/[\p{Cc}]/u.test(url)) {
    throw new LockConfigError(path, url, "a URL without line breaks and other control characters");
  }
  const [, query] = /\?([^#]*)/.exec(url) ?? [];
  refuseLocksOptions(() => path, placedFields(url, [...new URLSearchParams(query).keys()]));
}

/** Returns the options without `prefix` where that is a former name of an option of the backend: the adapter of Redis knows it. */
function placedFields(url: unknown, fields: readonly string[]): readonly string[] {
  return /^(?:redis|valkey)s?(?:\+\w+)?:/i.test(String(url)) ? fields.filter((field) => field !== "prefix") : fields;
}

function checkName(path: string, name: unknown, names: readonly string[]): void {
  if (typeof name === "string" && names.includes(name)) return;
  throw new LockConfigError(path, name, `the name of a backend: ${names.join(", ")}`);
}

/** Throws `LockConfigError` for backends that consist of themselves, or of more levels than anybody needs: each asks all below it. */
function checkLevels(backends: Config["backends"]): void {
  const known = new Map<string, number>();
  const levelOf = (ref: BackendRef | undefined, above: readonly string[]): number => {
    if (typeof ref === "string") return urlScheme.test(ref) ? 0 : levelOfNamed(ref, above);
    return ref === undefined ? 0 : Math.max(0, ...membersOf(ref).map((member) => 1 + levelOf(member, above)));
  };
  const levelOfNamed = (name: string, above: readonly string[]): number => {
    const path = [...above, name];
    const place = childPath("backends", path[0] as string); // it has this name at least
    if (above.includes(name)) throw new LockConfigError(place, path.join(" → "), "no circle");
    const level = known.get(name) ?? levelOf(backends[name], path);
    if (level > mostLevels || path.length > mostLevels) {
      throw new LockConfigError(place, Math.max(level, path.length), `${mostLevels} levels at most`);
    }
    known.set(name, level);
    return level;
  };
  for (const name of Object.keys(backends)) levelOfNamed(name, []);
}

/** Returns the backends that a quorum or a migration consists of. */
export function membersOf(entry: BackendConfig): readonly BackendRef[] {
  if ("quorum" in entry) return entry.quorum as readonly BackendRef[];
  if ("migrate" in entry) {
    const { from, to } = entry.migrate as { readonly from: BackendRef; readonly to: BackendRef };
    return [from, to];
  }
  return [];
}

/** True if the value is an object, and not an array. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
