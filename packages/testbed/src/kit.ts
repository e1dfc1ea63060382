export { acquireClaim, allowBackendError, assertNoOverlap, name, requestFor } from "./kit/claims.js";
export { slowDns } from "./kit/slow-dns.js";
export { RolloutTraffic } from "./kit/rollout-traffic.js";
export { assertFasterThan, deadlineIn, now, paced, sleep, staysPending, took, until } from "./kit/time.js";
