import type { LockProvider, LockStatus } from "@dlock/core";
import { ModelStore } from "../../model/model-store.js";

/** Like a store that compares only the visible characters. */
export class StripsInvisibleCharacters extends ModelStore {
  override name(key: string): string {
    return key.replaceAll(/\p{Cf}/gu, "");
  }
}

/** Like a collation, or a file system, that normalises text. */
export class NormalisesKeys extends ModelStore {
  override name(key: string): string {
    return key.normalize("NFKC");
  }
}

/** Like a driver that removes its own prefix from every key. */
export class TakesPrefixesOff extends ModelStore {
  override name(key: string): string {
    return key.replace(/^t\d:/, "");
  }
}

/** Like a column with a single-byte character set. */
export function showsLatin1(provider: LockProvider): LockProvider {
  const narrow = (text: string) => Buffer.from(text, "latin1").toString("latin1");
  const shown = (status: LockStatus): LockStatus => ({
    ...status,
    holders: status.holders.map((holder) => ({ ...holder, owner: narrow(holder.owner) })),
  });
  const { inspect } = provider;
  return { ...provider, ...(inspect && { inspect: async (key: string) => shown(await inspect(key)) }) };
}

/** Like a driver that coerces any input into a valid string. */
export function sanitizesStrings(provider: LockProvider): LockProvider {
  const sanitize = (text: string) =>
    Buffer.from(text.replaceAll("\0", "")).subarray(0, 1_024).toString().replaceAll("\ufffd", "?") || "-";
  const isValid = (text: string) => text !== "" && !/\0|\p{Surrogate}/u.test(text) && Buffer.byteLength(text) <= 1_024;
  const toValidText = (text: string) => (isValid(text) ? text : sanitize(text));
  return {
    ...provider,
    claim: (request) =>
      provider.claim({ ...request, key: toValidText(request.key), owner: toValidText(request.owner) }),
  };
}
