export { acquireClaim, allowBackendError, assertNoOverlap, name, requestFor } from "./kit/claims.js";
export { shareOf } from "./kit/conformance-share.js";
export { clockOrSkip } from "./kit/movable-clock.js";
export { everyView, failureOf, secrets } from "./kit/secrets.js";
export { slowDns } from "./kit/slow-dns.js";
export { RolloutTraffic } from "./kit/rollout-traffic.js";
export {
  assertFasterThan,
  becomesTrue,
  deadlineIn,
  now,
  paced,
  sleep,
  staysPending,
  took,
  until,
  within,
} from "./kit/time.js";
export { removeSqliteFolder } from "./processes/remove-sqlite-folder.js";
