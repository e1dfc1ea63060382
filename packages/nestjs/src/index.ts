export { currentLock } from "./current-lock.js";
export { type MethodKey, Once, WithLock } from "./decorators.js";
export { type DlockAsyncOptions, DlockModule, type DlockOptions } from "./dlock-module.js";
export { DlockHealthIndicator, type LockHealth, type PingOptions } from "./health-indicator.js";
export { LockErrorFilter } from "./lock-error-filter.js";
export { Locks } from "./locks.js";
export { runNow } from "./run-now.js";
