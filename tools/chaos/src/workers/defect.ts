import { setTimeout as sleep } from "node:timers/promises";
import type { LockProvider } from "@dlock/core";
import type { Claim, ClaimRequest, ProviderFactory } from "@dlock/core/adapter";
import type { BackendEntry } from "./backend-entry.js";

interface Defect {
  /** Changes the request before the backend gets it. */
  readonly request?: (request: ClaimRequest) => ClaimRequest;
  /** Returns the members of the claim that are replaced. */
  readonly claim?: (claim: Claim) => Partial<Claim>;
}

/** The names of all defects. */
export const defectNames = [
  "no-exclusion",
  "one-token",
  "blind-renewal",
  "hasty-renewal",
  "no-queue",
  "eternal-lease",
  "left-timer",
  "left-listener",
] as const;
/** The name of a defect. */
export type DefectName = (typeof defectNames)[number];

let invented = 1n;
const longer = 60;
function listen(): void {}

/** Defects that the checkers must find. The provider is correct except for one of them. */
const defects: Readonly<Record<DefectName, Defect>> = {
  /** Every request is granted. */
  "no-exclusion": {
    claim: (claim) => ({ tryAcquire: async (deadline) => (await claim.tryAcquire(deadline)) ?? (invented += 1n) }),
  },
  /** All holders get the same token. */
  "one-token": {
    claim: (claim) => ({
      tryAcquire: async (deadline) => ((await claim.tryAcquire(deadline)) === undefined ? undefined : 1n),
    }),
  },
  /** Every renewal succeeds, because the backend is not asked. */
  "blind-renewal": { claim: () => ({ renew: async () => true }) },
  /** An answer that takes a third of the ttl does not count, and the next renewal is no faster. */
  "hasty-renewal": {
    claim: (claim) => ({
      renew: async (ttl) => {
        const late = sleep(ttl / 3, undefined, { ref: false }).then(() => Promise.reject(new Error("too late")));
        return Promise.race([claim.renew?.(ttl) ?? true, late]);
      },
    }),
  },
  /** A waiter polls, and so overtakes others. */
  "no-queue": { request: (request) => ({ ...request, join: false }), claim: () => ({ waitTurn: undefined }) },
  /** The hold of a dead holder lasts much too long. */
  "eternal-lease": { request: (request) => ({ ...request, ttl: longer * request.ttl }) },
  /** Leaves a timer that nobody clears. */
  "left-timer": {
    claim: () => {
      setTimeout(() => {}, 60_000);
      return {};
    },
  },
  /** Leaves a listener that nobody removes. */
  "left-listener": {
    claim: () => {
      if (!process.listeners("exit").includes(listen)) process.on("exit", listen);
      return {};
    },
  },
};

/** Adds a defect to a provider. */
export function addDefect(provider: LockProvider, name: DefectName): LockProvider {
  const defect = defects[name];
  return {
    guarantees: provider.guarantees,
    close: provider.close?.bind(provider),
    claim(request) {
      const claim = provider.claim(defect.request?.(request) ?? request);
      const changed = defect.claim?.(claim) ?? {};
      return new Proxy(claim, {
        get(_, member) {
          const holder = member in changed ? changed : claim;
          const value: unknown = Reflect.get(holder, member, holder);
          return typeof value === "function" ? (value as (...args: unknown[]) => unknown).bind(holder) : value;
        },
        has: (_, member) => member in changed || member in claim,
      });
    },
  };
}

/** Opens the provider that `createLocks` would open for the entry, so that a defect can be added. */
export async function openBackend(entry: BackendEntry): Promise<LockProvider> {
  if (entry.url === undefined) throw new Error("what is broken on purpose is opened by a URL");
  const scheme = /^[a-z]+/.exec(entry.url)?.[0] ?? "";
  const adapter = scheme.startsWith("redis") ? "redis" : scheme === "zookeeper" ? "zookeeper" : "sql";
  const { createProvider } = (await import(`@dlock/${adapter}`)) as { readonly createProvider: ProviderFactory };
  return createProvider(entry, { emit() {} });
}
