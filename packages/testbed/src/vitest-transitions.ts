// A setup file of Vitest. It fails the run if one of core's holds attempts a transition that its table does not allow.
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { afterAll } from "vitest";

const channelName = "dlock:illegal-transition";

/** Node turns an error of a subscriber into an uncaught exception. */
function fail(error: unknown): never {
  throw error;
}

subscribe(channelName, fail);
afterAll(() => {
  unsubscribe(channelName, fail);
});
