export { assertNoOverlap, name, requestFor, win } from "./kit/claims.js";
export { now, paced, sleep, soon, staysPending, took, until } from "./kit/time.js";
