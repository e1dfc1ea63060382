import { takeOver, withTakeOver } from "../../model/take-overs.js";
import type { Defect } from "../defect.js";

export const takeOverDefects: Readonly<Record<string, Defect>> = {
  "reports a small token for a take-over": {
    harness: () => withTakeOver(async (move) => (await takeOver(move)) && 1n),
    breaks: "take-over/moves",
  },
  "gives an heir half a lease": {
    harness: () =>
      withTakeOver((move) => takeOver({ ...move, request: { ...move.request, ttl: move.request.ttl / 2 } })),
    breaks: "take-over/full-lease",
  },
  "acquires a free lock in a take-over": {
    harness: () => withTakeOver(async (move) => (await takeOver(move)) ?? move.heir.tryAcquire(move.deadline)),
    breaks: "take-over/expired",
  },
  "reports no loss after a refused take-over": {
    harness: () =>
      withTakeOver(async (move) => {
        const token = await takeOver(move);
        Object.defineProperty(move.holder, "missingAtRelease", { get: () => undefined, set: () => {} });
        return token;
      }),
    breaks: "take-over/lost",
  },
  "releases a revoked hold in a take-over": {
    harness: () =>
      withTakeOver(async (move) => {
        const token = await takeOver(move);
        await move.holder.release();
        return token;
      }),
    breaks: "take-over/revoked",
  },
  "ignores the deadline of a take-over": {
    harness: () => withTakeOver((move) => takeOver({ ...move, deadline: Number.POSITIVE_INFINITY })),
    breaks: "take-over/late-request",
  },
  "releases an heir only after it has been renewed": {
    harness: () =>
      withTakeOver((move) => {
        const { heir } = move;
        const [renew, release] = [heir.renew!.bind(heir), heir.release.bind(heir)];
        let isRenewed = false;
        Object.assign(heir, {
          renew: (ttl: number) => ((isRenewed = true), renew(ttl)),
          release: async () => (isRenewed ? release() : undefined),
        });
        return takeOver(move);
      }),
    breaks: "take-over/lost-reply",
  },
};
