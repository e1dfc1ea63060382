import type { Harness, LinkedPeer } from "@dlock/conformance";
import { LockBackendError, type FencingToken } from "@dlock/core";
import { delay, monotonicNow } from "@dlock/core/adapter";
import { Forwarding } from "./forwarding.js";
import { modelHarness } from "./model-harness.js";

interface Pool {
  /** How long an attempt waits on a dead connection, unless its deadline comes first. */
  readonly replyTimeoutMs: number;
  /** Which idle connections the client closes after that timeout. */
  readonly closes: "one" | "all";
}

/** The model harness with clients that pool their connections, behind a NAT that can forget them. */
export function behindNat({ replyTimeoutMs, closes }: Pool): Harness {
  const harness = modelHarness({ offers: [] });
  const open = async (): Promise<LinkedPeer> => {
    // Every peer of the model has a link.
    const peer = await harness.openLinked!();
    const idle: { isDead: boolean }[] = [];
    class Pooled extends Forwarding {
      override async tryAcquire(deadline: number): Promise<FencingToken | undefined> {
        const connection = idle.pop() ?? { isDead: false };
        if (!connection.isDead) return super.tryAcquire(deadline).finally(() => idle.push(connection));
        await delay(Math.min(replyTimeoutMs, deadline - monotonicNow()), { background: false });
        if (closes === "all") idle.length = 0;
        throw new LockBackendError("the server did not answer in time", { retryable: true });
      }
    }
    const forgetConnections = (): void => {
      for (const connection of idle) connection.isDead = true;
    };
    return {
      ...peer,
      provider: { ...peer.provider, claim: (request) => new Pooled(peer.provider.claim(request), request) },
      link: Object.assign(peer.link, { forgetConnections }),
    };
  };
  return { ...harness, timing: { ...harness.timing, idle: 0 }, open, openLinked: open };
}
