import type { Harness } from "@dlock/conformance";
import { type FencingToken, LockBackendError, type LockProvider } from "@dlock/core";
import type { Claim, LeaseClaim } from "@dlock/core/adapter";
import { quorum } from "@dlock/core/combinators";
import { memoryMembers, members, quorumGuarantees } from "../../combinators/memory-members.js";
import type { Defect } from "../defect.js";

/** Returns the methods to override on the claim of a slow member. `token` is the first member's reply. */
type Instead = (claim: Claim, answer: Promise<FencingToken | undefined>, token: FencingToken) => Partial<LeaseClaim>;

export const quorumDefects: Readonly<Record<string, Defect>> = {
  "abandons a slightly slower quorum member": {
    harness: whenSlow(() => ({ tryAcquire: () => Promise.reject(new LockBackendError("slow", { retryable: true })) })),
    breaks: "quorum/joins",
  },
  "does not release a late grant from a quorum member": {
    harness: whenSlow(() => ({ release: async () => {} })),
    breaks: "quorum/late-grant",
  },
  "counts a quorum member whose grant it has released": {
    harness: whenSlow((claim, answer, token) => {
      answer.then(() => claim.release()).catch(() => {});
      return { tryAcquire: async () => token, renew: async () => true, raise: async () => true };
    }),
    breaks: "quorum/one-holder-each",
    also: { "it also releases a grant that arrives in time": ["quorum/joins"] },
  },
};

/**
 * A quorum that alters its claim on the last member if that member has not replied 1 ms after the first one's grant.
 */
function whenSlow(instead: Instead): () => Harness {
  const combine = (all: readonly LockProvider[]): LockProvider => {
    const [first, last] = [all[0]!, all.at(-1)!];
    let firstAnswer: Promise<FencingToken | undefined>;
    const leader: LockProvider["claim"] = (request) => {
      const claim = first.claim(request);
      return changed(claim, { tryAcquire: (deadline) => (firstAnswer = claim.tryAcquire(deadline)) });
    };
    const follower: LockProvider["claim"] = (request) => {
      const claim = last.claim(request);
      const made = changed(claim, {
        tryAcquire(deadline) {
          const answer = claim.tryAcquire(deadline);
          const isSlow = async () => {
            const token = await firstAnswer.catch(() => undefined);
            const timer = new Promise<true>((resolve) => setTimeout(resolve, 1, true));
            return (await Promise.race([timer, answer])) === true ? token : undefined;
          };
          const afterFirst = isSlow().then((token) => {
            const changes = token === undefined ? {} : instead(claim, answer, token);
            Object.assign(made, changes);
            return changes.tryAcquire?.(deadline) ?? answer;
          });
          return Promise.race([answer, afterFirst]);
        },
      });
      return made;
    };
    return quorum([{ ...first, claim: leader }, ...all.slice(1, -1), { ...last, claim: follower }]);
  };
  return () => ({ ...members, ...memoryMembers(5, combine), name: "broken-quorum", guarantees: quorumGuarantees });
}

function changed(claim: Claim, changes: Partial<LeaseClaim>): Claim {
  return Object.assign(Object.create(claim) as Claim, changes);
}
