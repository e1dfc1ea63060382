import type { Claim } from "../contract/claim.js";
import type { Reconnects } from "../contract/reconnects.js";

/** Returns the `reconnects` of a claim whose hold depends on these member claims. */
export function combinedReconnects(members: readonly Claim[]): Reconnects {
  return {
    subscribe(listener) {
      const subscriptions = members.map(({ reconnects }) => reconnects?.subscribe(listener));
      return () => {
        for (const unsubscribe of subscriptions) unsubscribe?.();
      };
    },
  };
}
