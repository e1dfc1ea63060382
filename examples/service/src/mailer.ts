import { setTimeout as sleep } from "node:timers/promises";
import { leader } from "@dlock/core/recipes";
import { locks } from "./locks.js";
import { sendMails } from "./shop.js";

export async function runMailer(stop: AbortSignal): Promise<void> {
  for await (const term of leader(locks, "mailer").terms({ signal: stop })) {
    term.signal.addEventListener("abort", () => {
      console.error("The mailer stepped down:", term.signal.reason);
    });
    try {
      while (!stop.aborted && !term.signal.aborted) {
        await sendMails(term);
        await sleep(1_000);
      }
    } catch (error) {
      // The term ends, and this instance becomes a candidate again. After a
      // write that a fence has refused, that gives it a new token.
      console.error("The mailer failed:", error);
      await sleep(1_000);
    }
  }
}
