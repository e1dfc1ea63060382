import { sharedByCopies } from "../copies/shared.js";
import type { LockProvider } from "./provider.js";

/** The providers without a server. Only this process can be the reason if one of them replies late. */
export const inMemoryProviders: WeakSet<object> = sharedByCopies("inMemoryProviders", new WeakSet<object>());

/** True if the key's lock is stored in the memory of this process. */
export function isInMemory(provider: LockProvider, key: string): boolean {
  return inMemoryProviders.has(provider.backendFor?.(key) ?? provider);
}
