import { setTimeout as sleep } from "node:timers/promises";
import { LockBackendError, type LockProvider } from "@dlock/core";
import type { Claim, ClaimRequest, ProviderFactory } from "@dlock/core/adapter";
import type { BackendEntry } from "./backend-entry.js";

interface Defect {
  /** Changes the request before the backend receives it. */
  readonly request?: (request: ClaimRequest) => ClaimRequest;
  /** Returns replacements for members of the claim. */
  readonly claim?: (claim: Claim, request: ClaimRequest) => Partial<Claim>;
  /** Returns replacements for members of the provider. */
  readonly provider?: (provider: LockProvider) => Partial<LockProvider>;
}

/** The values of `--defect`. */
export const defectNames = [
  "no-exclusion",
  "one-token",
  "blind-renewal",
  "hasty-renewal",
  "alarming-release",
  "blind-release",
  "no-queue",
  "hidden-holder",
  "refused-job",
  "small-backlog",
  "eternal-lease",
  "left-timer",
  "left-listener",
] as const;
export type DefectName = (typeof defectNames)[number];

let fakeToken = 1n;
let attemptsInFlight = 0;
const maxAttemptsInFlight = 32;
/** Such a lease has to outlast the campaign and the workers' exit, or the `afterwards` checker finds it only by luck. */
const ttlFactor = 600;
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
  /** Every release reports a loss. */
  "alarming-release": { claim: () => ({ missingAtRelease: "lost" }) },
  /** Each hold vanishes right after its grant, and no release reports that. */
  "blind-release": {
    claim: (claim) => ({
      missingAtRelease: undefined,
      async tryAcquire(deadline) {
        const token = await claim.tryAcquire(deadline);
        if (token !== undefined) await claim.release();
        return token;
      },
    }),
  },
  /** Waiters poll instead of queuing, so they overtake each other. */
  "no-queue": { request: (request) => ({ ...request, join: false }), claim: () => ({ waitTurn: undefined }) },
  /** A forced release finds no holder. */
  "hidden-holder": {
    provider: (provider) => ({
      async inspect(key, options) {
        const status = options?.holdersOnly ? undefined : await provider.inspect?.(key, options);
        return status ?? { key, holders: [], waiters: [] };
      },
    }),
  },
  /** The key of the job seems taken although it is free. */
  "refused-job": { claim: (_, { key }) => (key.endsWith("-job") ? { tryAcquire: async () => undefined } : {}) },
  /** An attempt fails if many others are in flight. */
  "small-backlog": {
    claim: (claim) => ({
      async tryAcquire(deadline) {
        if (attemptsInFlight === maxAttemptsInFlight) throw new LockBackendError("Too busy.", { retryable: false });
        attemptsInFlight += 1;
        return claim.tryAcquire(deadline).finally(() => (attemptsInFlight -= 1));
      },
    }),
  },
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
  return withMembers(provider, {
    ...defect.provider?.(provider),
    claim(request) {
      const claim = provider.claim(defect.request?.(request) ?? request);
      return withMembers(claim, defect.claim?.(claim, request) ?? {});
    },
  });
}

function withMembers<Target extends object>(target: Target, changed: Partial<Target>): Target {
  return new Proxy(target, {
    get(_, member) {
      const holder = member in changed ? changed : target;
      const value: unknown = Reflect.get(holder, member, holder);
      return typeof value === "function" ? (value as (...args: unknown[]) => unknown).bind(holder) : value;
    },
    has: (_, member) => member in changed || member in target,
  });
}

/** Opens the provider that `createLocks` would open for the entry, so that a defect can be added. */
export async function openBackend(entry: BackendEntry): Promise<LockProvider> {
  if (entry.url === undefined) throw new Error("--defect needs a setup whose workers connect with a URL.");
  const scheme = /^[a-z]+/.exec(entry.url)?.[0] ?? "";
  const adapter = scheme.startsWith("redis") ? "redis" : scheme === "zookeeper" ? "zookeeper" : "sql";
  const { createProvider } = (await import(`@dlock/${adapter}`)) as { readonly createProvider: ProviderFactory };
  return createProvider(entry, { emit() {} });
}
