import { setTimeout as sleep } from "node:timers/promises";
import type { LockProvider } from "@dlock/core";
import type { Claim, ClaimRequest, ProviderFactory } from "@dlock/core/adapter";
import type { BackendEntry } from "./backend-entry.js";

interface Defect {
  /** Changes the request before the backend receives it. */
  readonly request?: (request: ClaimRequest) => ClaimRequest;
  /** Returns replacements for members of the claim. */
  readonly claim?: (claim: Claim) => Partial<Claim>;
}

/** The values of `--defect`. */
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
export type DefectName = (typeof defectNames)[number];

let fakeToken = 1n;
const ttlFactor = 60;
function listen(): void {}

/** Deliberate bugs that the checkers must catch. A control run adds one of them to a correct provider. */
const defects: Readonly<Record<DefectName, Defect>> = {
  /** Every request is granted. */
  "no-exclusion": {
    claim: (claim) => ({ tryAcquire: async (deadline) => (await claim.tryAcquire(deadline)) ?? (fakeToken += 1n) }),
  },
  /** All holders get the same token. */
  "one-token": {
    claim: (claim) => ({
      tryAcquire: async (deadline) => ((await claim.tryAcquire(deadline)) === undefined ? undefined : 1n),
    }),
  },
  /** Every renewal succeeds without a request to the backend. */
  "blind-renewal": { claim: () => ({ renew: async () => true }) },
  /** A renewal fails if its reply takes a third of the ttl, and its retry is just as slow. */
  "hasty-renewal": {
    claim: (claim) => ({
      renew: async (ttl) => {
        const late = sleep(ttl / 3, undefined, { ref: false }).then(() => Promise.reject(new Error("too late")));
        return Promise.race([claim.renew?.(ttl) ?? true, late]);
      },
    }),
  },
  /** Waiters poll instead of queuing, so they overtake each other. */
  "no-queue": { request: (request) => ({ ...request, join: false }), claim: () => ({ waitTurn: undefined }) },
  /** The lease of a dead holder lasts far too long. */
  "eternal-lease": { request: (request) => ({ ...request, ttl: ttlFactor * request.ttl }) },
  /** Leaks a timer. */
  "left-timer": {
    claim: () => {
      setTimeout(() => {}, 60_000);
      return {};
    },
  },
  /** Leaks a listener. */
  "left-listener": {
    claim: () => {
      if (!process.listeners("exit").includes(listen)) process.on("exit", listen);
      return {};
    },
  },
};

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
  if (entry.url === undefined) throw new Error("--defect needs a setup whose workers connect with a URL.");
  const scheme = /^[a-z]+/.exec(entry.url)?.[0] ?? "";
  const adapter = scheme.startsWith("redis") ? "redis" : scheme === "zookeeper" ? "zookeeper" : "sql";
  const { createProvider } = (await import(`@dlock/${adapter}`)) as { readonly createProvider: ProviderFactory };
  return createProvider(entry, { emit() {} });
}
