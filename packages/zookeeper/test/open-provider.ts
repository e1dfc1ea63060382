import type { ProviderNotice } from "@dlock/core";
import type { ClaimRequest } from "@dlock/core/adapter";
import { requestFor } from "@dlock/testbed/kit";
import { zookeeperProvider, type ZooKeeperOptions } from "@dlock/zookeeper";
import type { ZooKeeperClaim } from "../src/lock/zookeeper-claim.js";

/** Returns a function that opens a provider and returns it with a shorthand for claims and an array of its notices. */
export function opener(onClose: (close: () => Promise<void>) => void) {
  return (url: string, options: ZooKeeperOptions = {}) => {
    const notices: ProviderNotice[] = [];
    const emit = (notice: ProviderNotice): void => void notices.push(notice);
    // Most tests lock at the root of their own server, which the URL of the testbed does not name.
    const defaults = { chroot: "/", sessionTimeout: 4_000, tickTime: 100 };
    const provider = zookeeperProvider({ url }, { emit, ...defaults, ...options });
    onClose(() => provider.close());
    const claim = (key: string, request?: Partial<ClaimRequest>) =>
      provider.claim(requestFor(key, request)) as Pick<ZooKeeperClaim, keyof ZooKeeperClaim>;
    return { provider, claim, notices };
  };
}
