import type { ProviderNotice } from "@dlock/core";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { redisProvider, type RedisOptions } from "@dlock/redis";
import { requestFor } from "@dlock/testbed/kit";

/** Returns a function that opens a provider. It returns the provider, a short way to make claims, and the notices of the provider. */
export function opener(onClose: (close: () => Promise<void>) => void) {
  return (where: Parameters<typeof redisProvider>[0] | string, options: RedisOptions = {}) => {
    const notices: ProviderNotice[] = [];
    const server = typeof where === "string" ? { url: where } : where;
    const provider = redisProvider(server, { emit: (notice) => void notices.push(notice), ...options });
    onClose(() => provider.close());
    const claim = (key: string, request?: Partial<ClaimRequest>): Claim => provider.claim(requestFor(key, request));
    return { provider, claim, notices };
  };
}
