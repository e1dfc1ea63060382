import type { Harness } from "@dlock/conformance";
import type { LockProvider } from "@dlock/core";
import type { Claim, ClaimRequest } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { memoryHarness } from "../../memory-harness.js";
import { Network } from "../../model/network.js";
import type { Defect } from "../defect.js";

type Send = NonNullable<Claim["transfer"]>;
type Breakage = (send: Send, claim: Claim, request: ClaimRequest, correct: LockProvider) => Send;

/** The memory store, with every claim's `transfer` replaced on the server side of the connection. */
function withTransfer(breakage: Breakage): Harness {
  const correct = memoryProvider();
  const provider: LockProvider = {
    ...correct,
    claim(request) {
      const claim = correct.claim(request);
      return Object.defineProperty(claim, "transfer", { value: breakage(claim.transfer!, claim, request, correct) });
    },
  };
  const { open } = new Network(
    () => provider,
    () => {},
  );
  const { name, guarantees, offers, timing } = memoryHarness();
  return { name, guarantees, offers, timing, open, openLinked: open };
}

export const ticketDefects: Readonly<Record<string, Defect>> = {
  "reports a small token for a resumed ticket": {
    harness: () => withTransfer((send) => async (transfer, deadline) => (await send(transfer, deadline)) && 1n),
    breaks: "tickets/round-trip",
  },
  "grants a used ticket again": {
    harness: () =>
      withTransfer((send, _claim, { key }, correct) => async (transfer, deadline) => {
        const token = await send(transfer, deadline);
        return transfer.toTicket ? token : (token ?? (await correct.inspect!(key)).holders[0]?.fencingToken);
      }),
    breaks: "tickets/one-winner",
    also: { "an expired ticket is granted too": ["tickets/expiry"], "so is a wrong id": ["tickets/by-id"] },
  },
  "lets the former holder release the lock after a transfer": {
    harness: () =>
      withTransfer((send, _claim, { key }, correct) => async (transfer, deadline) => {
        const token = await send(transfer, deadline);
        if (token === undefined && !transfer.fromTicket) await correct.forceRelease!(key);
        return token;
      }),
    breaks: "tickets/former-holder",
  },
  "refuses a repeated transfer": {
    harness: () =>
      withTransfer((send) => {
        const sent = new Set<string>();
        return async (transfer, deadline) => {
          if (sent.has(JSON.stringify(transfer))) return undefined;
          sent.add(JSON.stringify(transfer));
          return send(transfer, deadline);
        };
      }),
    breaks: "tickets/lost-reply",
  },
  "ignores the deadline of a transfer": {
    harness: () => withTransfer((send) => (transfer) => send(transfer, Number.POSITIVE_INFINITY)),
    breaks: "tickets/late-request",
  },
  "acquires a free lock when an expired ticket is resumed": {
    harness: () =>
      withTransfer((send, claim) => async (transfer, deadline) => {
        return (await send(transfer, deadline)) ?? (transfer.toTicket ? undefined : claim.tryAcquire(deadline));
      }),
    breaks: "tickets/expiry",
  },
  "releases the lock instead of returning it to the ticket that it came from": {
    harness: () =>
      withTransfer((send) => {
        let source: string | undefined;
        return async (transfer, deadline) => {
          if (source !== undefined && transfer.toTicket === source) return undefined;
          source = transfer.fromTicket;
          return send(transfer, deadline);
        };
      }),
    breaks: "tickets/retry",
  },
  "ignores the label of a transfer's target": {
    harness: () =>
      withTransfer(
        (send, _claim, { owner }) =>
          (transfer, deadline) =>
            send({ ...transfer, owner }, deadline),
      ),
    breaks: "tickets/by-id",
  },
  "only pretends to extend a ticket": {
    harness: () =>
      withTransfer((send) => (transfer, deadline) => {
        return send(transfer.fromTicket === transfer.toTicket ? { ...transfer, ttl: 10 } : transfer, deadline);
      }),
    breaks: "tickets/extension",
  },
};
