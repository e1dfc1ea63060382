export { warnProcess } from "./api/process-warning.js";
export { prefixOf, resolveKey } from "./client/resolve-key.js";
export { warnOfTaskFailures } from "./client/task-failures.js";
export { warnOfStrayText } from "./backends/stray-text.js";
export { isOfProcess } from "./holds/process-holds.js";
export type { KeyTarget } from "./combinators/key-target.js";
export { Notices } from "./combinators/notices.js";
export { durationOption } from "./config/durations.js";
export { type Address, formatAddress, parseAddresses, tcpKeepAliveDelay } from "./connection/address.js";
export { type Connectable, ConnectBackoff } from "./connection/connect-backoff.js";
export { DriverModules } from "./connection/driver-modules.js";
export { type Require, requireFrom } from "./connection/module-loading.js";
export {
  type Password,
  passwordFields,
  readRenewable,
  type ReadSecret,
  type Secret,
  secretOf,
  takePassword,
} from "./connection/secret.js";
export { decodeUrlPart, mergeOptions, passwordHint, queryOf, refuseUrl, splitUrl } from "./connection/url-options.js";
export { checkDuration, checkFields, checkOneOf } from "./contract/check.js";
export type { BaseClaim, Claim, LeaseClaim, SessionClaim, Transfer } from "./contract/claim.js";
export { checkRequest, type ClaimRequest, limitConflict } from "./contract/claim-request.js";
export { durationHint, parseDuration } from "./contract/duration-text.js";
export { checkFloor, largestToken } from "./contract/fencing-token.js";
export type { MemberList, MemberReport, MemberStore } from "./contract/member-store.js";
export type { InspectOptions, ProviderContext, ProviderEntry, ProviderFactory } from "./contract/provider.js";
export { checkKey, checkText } from "./contract/text.js";
export { asLockError, hadNoEffect, isRetryable } from "./errors/classify.js";
export { helpUrl } from "./errors/help-url.js";
export { isError } from "./errors/thrown-values.js";
export { messageOf } from "./errors/masked.js";
export { printable } from "./errors/display-value.js";
export type { KeepAliveListener, KeepAliveTerms } from "./claims/keep-alive.js";
export { waitUnlessAborted } from "./time/wait-unless-aborted.js";
export type { ProviderCloseOptions } from "./contract/provider.js";
export { KeepAlive } from "./released/keep-alive.js";
export { backoff } from "./time/delay.js";
export { monotonicNow } from "./time/clock.js";
export { DeadlineTimer } from "./time/deadline-timer.js";
export { defaultBackendTimeout } from "./time/with-deadline.js";
export { delay } from "./time/delay.js";
export { driftMargin } from "./time/clock.js";
export { Instant } from "./time/instant.js";
export { keepProcessAlive } from "./time/keep-process-alive.js";
export { onAbort, withAnySignal } from "./time/on-abort.js";
export { PlainSignal } from "./time/plain-signal.js";
export { pollDelay } from "./time/poll-delay.js";
export { Batch } from "./kit/batch.js";
export { ClaimSteps } from "./kit/claim-steps.js";
export { listLocks } from "./kit/list-locks.js";
export { type LocalHold, LocalHolds } from "./kit/local-holds.js";
export { ownFile } from "./kit/own-file.js";
export { ServerClock } from "./kit/server-clock.js";
export { tokenTime } from "./kit/server-clock.js";
export { WakeUp } from "./kit/wake-up.js";
export { withDeadline } from "./time/with-deadline.js";
