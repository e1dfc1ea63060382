import type { LockMode } from "@dlock/core";

/** The parts that every line of a history has: a time on the clock that all processes of a host share, and the process. */
interface Stamped {
  /** Time in ms of `process.hrtime`. */
  readonly ts: number;
  readonly proc: string;
}

/** A line about one attempt to take a lock. `hold` is the name of the attempt, whether it succeeds or not. */
interface OfHold extends Stamped {
  readonly hold: string;
  readonly key: string;
}

/** A line of a history. */
export type Event =
  | (OfHold & {
      readonly op: "acquire";
      readonly phase: "invoke";
      readonly mode: LockMode;
      readonly limit: number;
      /** Longest wait in ms. */
      readonly waitTimeout: number;
      /** True if the attempt has a place in the queue of its own. Other attempts of one process share a place and pass it on. */
      readonly alone: boolean;
      /** True if the hold is renewed for as long as it lasts. */
      readonly renews: boolean;
    })
  | (OfHold & { readonly op: "acquire"; readonly phase: "ok"; readonly token: string })
  | (OfHold & { readonly op: "acquire"; readonly phase: "fail" | "info"; readonly why: string })
  /** The first answer was no: the attempt waits from now on. */
  | (OfHold & { readonly op: "wait" })
  /** At `ts` the hold was certain until `until`. */
  | (OfHold & { readonly op: "claim"; readonly until: number })
  | (OfHold & { readonly op: "lost"; readonly by: "signal" | "step"; readonly why?: string })
  | (OfHold & { readonly op: "release"; readonly phase: "invoke" | "ok" | "info" })
  | (OfHold & { readonly op: "write"; readonly phase: "invoke" | "ok" | "fail"; readonly register: RegisterName })
  /** Written by the register itself, in the order in which it accepted the writes. */
  | (OfHold & { readonly op: "take"; readonly register: RegisterName; readonly token: string })
  /** The monitor saw this hold at the server. It existed at some time after `asked`. */
  | (OfHold & { readonly op: "seen"; readonly asked: number })
  /** The monitor asked the server, without a link, at `asked` and had all answers at `ts`. */
  | (Stamped & { readonly op: "look"; readonly asked: number })
  /** The event loop was blocked from `from` to `ts`. */
  | (Stamped & { readonly op: "stall"; readonly from: number })
  /** An error after which the worker went on, or a failed renewal. */
  | (Stamped & { readonly op: "trouble"; readonly what: string })
  /** The last line of a process. `heard`: it left listeners behind. */
  | (Stamped & {
      readonly op: "end";
      readonly how: "killed" | "left" | "crashed" | "stuck" | "heard";
      readonly why?: string;
    })
  /** Written by the nemesis: a fault begins, is in effect, has failed or is healed. */
  | (Stamped & {
      readonly op: "fault";
      readonly phase: "invoke" | "ok" | "fail" | "healed";
      readonly id: number;
      readonly fault: string;
      /** True if the fault had no effect. */
      readonly missed?: boolean;
      readonly why?: string;
    });

/** The register that checks tokens, or the one that does not. */
export type RegisterName = "fenced" | "unfenced";

/** Returns ms on the clock that all processes of the host share. */
export function now(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
