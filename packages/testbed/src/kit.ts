export { acquireClaim, allowBackendError, assertNoOverlap, name, requestFor } from "./kit/claims.js";
export { assertFasterThan, deadlineIn, now, paced, sleep, staysPending, took, until } from "./kit/time.js";
