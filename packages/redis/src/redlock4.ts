export { LockError } from "./redlock/version-4/lock-error.js";
export { Lock, Redlock as default } from "./redlock/version-4/redlock.js";
export type { CompatibleRedisClient, EvalArg } from "./redlock/version-4/clients.js";
export type { Callback } from "./redlock/version-4/promise.js";
export type {
  Options,
  ScriptFunction as ExtendScriptFunction,
  ScriptFunction as LockScriptFunction,
  ScriptFunction as UnlockScriptFunction,
} from "./redlock/version-4/options.js";
