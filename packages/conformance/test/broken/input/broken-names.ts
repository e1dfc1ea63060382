import type { FencingToken } from "@dlock/core";
import { prefix } from "@dlock/core/combinators";
import type { Open } from "../../model/aliases.js";
import { clientOf, Forwarding } from "../../model/forwarding.js";

/** Like a table that is found through the session's search path. */
export function inSeparateNamespace(open: Open): Open {
  return async () => {
    const peer = await open();
    return { ...peer, provider: prefix(peer.provider, "other-role:") };
  };
}

/** Like a pool in which other code has left some connections switched to another database. */
export function sometimesInOtherDatabase(open: Open): Open {
  return async () => {
    const peer = await open();
    const { provider } = peer;
    const elsewhere = prefix(provider, "other-database:");
    let claims = 0;
    return {
      ...peer,
      provider: { ...provider, claim: (request) => (++claims % 8 === 0 ? elsewhere : provider).claim(request) },
    };
  };
}

/** Like a counter whose location depends on the configuration, while the location of the locks does not. */
export function usesSeparateCounter(open: Open): Open {
  const client = clientOf(
    class extends Forwarding {
      override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
        const token = await super.tryAcquire(deadline);
        return token === undefined ? undefined : token - 1_000n;
      }
    },
  );
  return async () => {
    const peer = await open();
    const [{ provider }, claims] = [peer, client()];
    return { ...peer, provider: { ...provider, claim: (request) => claims(request, (sent) => provider.claim(sent)) } };
  };
}

export function failsWithRawError(): Open {
  return async () => {
    throw new Error("relation does not exist");
  };
}
