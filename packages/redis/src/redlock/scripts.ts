import { createHash } from "node:crypto";

/** A script's source and its SHA-1 digest. */
export interface Script {
  readonly value: string;
  readonly hash: string;
}

type ScriptOverride = string | ((script: string) => string) | undefined;
type Version4Name = "lockScript" | "unlockScript" | "extendScript";

/** Functions that customize the Lua scripts. */
export interface ScriptSettings {
  /** Customizes the script that sets the keys. */
  readonly acquireScript?: ScriptOverride;
  /** Customizes the script that renews the keys. */
  readonly extendScript?: ScriptOverride;
  /** Customizes the script that deletes the keys. */
  readonly releaseScript?: ScriptOverride;
}

/**
 * The scripts of one `Redlock`. KEYS are the resources, and ARGV is the lock's value and the duration in ms. An
 * extension that may shorten the lock has a third argument. Each script returns the number of resources that it changed.
 */
export interface Scripts {
  readonly acquireScript: Script;
  readonly extendScript: Script;
  readonly releaseScript: Script;
}

// The arguments are named here rather than in Lua, because an application's override may search the text of a script.
const lockValue = "ARGV[1]";
const durationMs = "ARGV[2]";
const mayShorten = "ARGV[3]";

const setKey = `redis.call("set", key, ${lockValue}, "PX", ${durationMs})`;
const isNotOurs = `redis.pcall("get", key) ~= ${lockValue}`;

const acquireUnless = (isTaken: string, write: string = setKey): string => `
for _, key in ipairs(KEYS) do
  if ${isTaken} then return 0 end
end
for _, key in ipairs(KEYS) do ${write} end
return #KEYS`;

// ioredis sends a command again if its reply was lost, so the key may already have the value of this attempt. Such a
// key keeps its expiry, because the first copy can also arrive last, after an extension.
const acquire = acquireUnless(`redis.call("exists", key) == 1 and ${isNotOurs}`, `if ${isNotOurs} then ${setKey} end`);

// A program for redlock 4 may override `_random`, so an equal value does not prove that the lock is the caller's.
const lock = acquireUnless(`redis.call("exists", key) == 1`);

// A copy of an extension can arrive after a later and longer one. PTTL uses `pcall` because an ACL that was written for
// redlock may not allow it.
const extend = `
for _, key in ipairs(KEYS) do
  if redis.call("get", key) ~= ${lockValue} then return 0 end
end
for _, key in ipairs(KEYS) do
  local remaining = redis.pcall("pttl", key)
  if ${mayShorten} or type(remaining) ~= "number" or remaining < tonumber(${durationMs}) then ${setKey} end
end
return #KEYS`;

const release = `
local count = 0
for _, key in ipairs(KEYS) do
  if redis.call("get", key) == ${lockValue} then count = count + redis.call("del", key) end
end
return count`;

/** Returns the ARGV of the script that renews the keys. */
export function extendArguments(value: string, duration: number, isShortening: boolean): (string | number)[] {
  return isShortening ? [value, duration, "shorten"] : [value, duration];
}

/** Returns true unless `duration` certainly reaches the lock's `expiration`. Redis refuses a duration that is invalid. */
export function shortens(duration: number, expiration: number): boolean {
  const isLonger = Date.now() + duration >= expiration;
  return !isLonger;
}

/** Returns the scripts with the application's overrides applied. */
export function scriptsOf(overrides: ScriptSettings): Scripts {
  return {
    acquireScript: applyOverride(acquire, overrides.acquireScript),
    extendScript: applyOverride(extend, overrides.extendScript),
    releaseScript: applyOverride(release, overrides.releaseScript),
  };
}

/** Returns the scripts under their redlock 4 names, with the application's overrides applied. */
export function version4ScriptsOf(
  overrides: Partial<Record<Version4Name, ScriptOverride>>,
): Record<Version4Name, Script> {
  return {
    lockScript: applyOverride(lock, overrides.lockScript),
    unlockScript: applyOverride(release, overrides.unlockScript),
    extendScript: applyOverride(extend, overrides.extendScript),
  };
}

/** Like both redlock versions, ignores an override that is not a function. */
function applyOverride(script: string, override: ScriptOverride): Script {
  const value = typeof override === "function" ? override(script) : script;
  return { value, hash: createHash("sha1").update(value).digest("hex") };
}
