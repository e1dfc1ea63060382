export { allowBackendError, assertNoOverlap, name, requestFor, win } from "./kit/claims.js";
export { assertFasterThan, now, paced, sleep, soon, staysPending, took, until } from "./kit/time.js";
