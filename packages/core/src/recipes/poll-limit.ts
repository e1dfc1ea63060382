import type { LockProvider } from "../contract/provider.js";

/** Few enough that acquisitions and renewals do not queue behind the polls of a thousand locks in a connection pool. */
const maxPollsInFlight = 16;

interface Polls {
  inFlight: number;
  readonly waiting: (() => void)[];
}

const pollsOf = new WeakMap<LockProvider, Polls>();

/** Runs a background poll as soon as the provider has room for it. The poll must check whether it is still needed. */
export async function withPollLimit<Reply>(provider: LockProvider, poll: () => Promise<Reply>): Promise<Reply> {
  const polls = pollsOf.get(provider) ?? { inFlight: 0, waiting: [] };
  pollsOf.set(provider, polls);
  if (polls.inFlight < maxPollsInFlight) {
    polls.inFlight += 1;
  } else {
    await new Promise<void>((resolve) => {
      polls.waiting.push(resolve);
    });
  }
  try {
    return await poll();
  } finally {
    const startNext = polls.waiting.shift();
    if (startNext === undefined) polls.inFlight -= 1;
    else startNext();
  }
}
