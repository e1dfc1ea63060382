import { LockBackendError, type LockProvider } from "@dlock/core";
import type { Claim, Transfer } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";

export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** `late`: the connection is reset, and the request arrives a second later. `slow`: the reply takes `slowMs`. */
type Fault = "down" | "lost reply" | "late" | "slow" | "denied" | undefined;

/** A memory backend whose transfers suffer the faults in `next` one by one, and then those that `always` returns. */
export class FaultyTransfers {
  next: Fault[] = [];
  slowMs = 1_000;
  always: (transfer: Transfer) => Fault = () => undefined;
  readonly direct = memoryProvider();
  readonly provider: LockProvider = {
    ...this.direct,
    claim: (request) => {
      const claim = this.direct.claim(request);
      const value: Claim["transfer"] = async (transfer, deadline) => {
        // Like a server, a new claim with the same id does not know that the first one was released.
        const send = () => this.direct.claim(request).transfer!(transfer, deadline);
        const fault = this.next.shift() ?? this.always(transfer);
        if (fault === undefined) return send();
        if (fault === "slow") return (await Promise.all([send(), sleep(this.slowMs)]))[0];
        if (fault === "lost reply") await send();
        if (fault === "late") setTimeout(() => void send().catch(() => "refused after its deadline"), 1_000);
        throw new LockBackendError(fault, {
          retryable: fault !== "denied",
          noEffect: fault === "down" || fault === "denied",
        });
      };
      return Object.defineProperty(claim, "transfer", { value });
    },
  };

  goDown(ms: number): void {
    this.always = () => "down";
    setTimeout(() => (this.always = () => undefined), ms);
  }
}
