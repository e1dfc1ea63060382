import type { LockStatus } from "../contract/lock-status.js";
import type { LockProvider, ProviderNotice } from "../contract/provider.js";
import { hasCode } from "../errors/errors.js";
import { askBackend } from "./ask-backend.js";

/**
 * `list` yields keys with their prefix, while other calls add the prefix. For a key that may come from `list`, this
 * resolves with the holders of the lock that has it as its whole key. For any other key it sends no request.
 */
export async function holdersOfWholeKey(
  provider: LockProvider,
  prefix: string,
  key: string,
  backendTimeout: number,
): Promise<LockStatus["holders"]> {
  if (prefix === "" || key === prefix || !key.startsWith(prefix)) return [];
  const inspect = async () => provider.inspect?.(key, { holdersOnly: true, keepTokens: true });
  try {
    return (await askBackend(inspect, backendTimeout, key))?.holders ?? [];
  } catch (error) {
    // The key may fit no route.
    if (hasCode(error, "LOCK_CONFIG")) return [];
    throw error;
  }
}

export function prefixTwice(method: string, prefix: string, key: string): ProviderNotice {
  const found = `${method} has added the prefix "${prefix}" to "${key}", and "${prefix}${key}" is free, but "${key}" is held`;
  return { code: "PREFIX_TWICE", key, message: `${found}. For a lock from list(), pass its relativeKey.` };
}
