import type { LockMode } from "@dlock/core";

/** The fields that every event has. */
interface BaseEvent {
  /** The result of `now()`, which is comparable between processes. */
  readonly ts: number;
  readonly proc: string;
}

/** An event of one attempt to acquire a lock. `hold` names the attempt, whether or not it succeeds. */
interface HoldEvent extends BaseEvent {
  readonly hold: string;
  readonly key: string;
}

/** One line of a history file. As in Jepsen, the phase `info` means that the outcome is unknown. */
export type Event =
  | (HoldEvent & {
      readonly op: "acquire";
      readonly phase: "invoke";
      readonly mode: LockMode;
      readonly limit: number;
      /** The maximum wait, in milliseconds. */
      readonly waitTimeout: number;
      /** True if the attempt has its own queue entry. The other attempts of a process share one. */
      readonly alone: boolean;
      /** True if the hold is renewed automatically. */
      readonly renews: boolean;
    })
  /** The lock of a transaction has no token. */
  | (HoldEvent & { readonly op: "acquire"; readonly phase: "ok"; readonly token?: string })
  | (HoldEvent & { readonly op: "acquire"; readonly phase: "fail" | "info"; readonly why: string })
  /** The lock was contended, so the attempt is waiting from now on. */
  | (HoldEvent & { readonly op: "wait" })
  /** A check at `ts` showed that the hold was certain until `until`. */
  | (HoldEvent & { readonly op: "claim"; readonly until: number })
  /** The holder is about to call `extend` or `downgrade`. */
  | (HoldEvent & { readonly op: "extend"; readonly ttl: number })
  | (HoldEvent & { readonly op: "downgrade" })
  | (HoldEvent & { readonly op: "lost"; readonly by: "signal" | "step"; readonly why?: string })
  /** The phase `lost` means that the reply to the release reported a loss. With `isAborted`, the signal has. */
  | (HoldEvent & {
      readonly op: "release";
      readonly phase: "invoke" | "ok" | "info" | "lost";
      readonly isAborted?: boolean;
    })
  | (HoldEvent & { readonly op: "write"; readonly phase: "invoke" | "ok" | "fail"; readonly register: RegisterName })
  /** A register accepted or refused a write. The register records these events itself, so they are in its order. */
  | (HoldEvent & { readonly op: "take" | "refuse"; readonly register: RegisterName; readonly token: string })
  /** The server listed this hold in reply to a request that the monitor sent at `asked`. */
  | (HoldEvent & { readonly op: "seen"; readonly asked: number; readonly expiresBy?: number })
  /** The server no longer listed a hold that the monitor had seen. */
  | (HoldEvent & { readonly op: "gone"; readonly asked: number })
  /** A call of `forceRelease`, for the holder that `inspect` showed. */
  | (BaseEvent & {
      readonly op: "force";
      readonly phase: "invoke" | "certain" | "uncertain" | "info";
      readonly key: string;
      readonly token: string;
      readonly owner: string;
      readonly graceEnd: number;
      /** True if the result lists a hold as ended. */
      readonly hasMatched?: boolean;
      readonly why?: string;
    })
  /** A call of `once`. The phase `run` is the start of the job, and `lost` is the end of its lock, even after the call. */
  | (BaseEvent & {
      readonly op: "tick";
      readonly phase: "invoke" | "run" | "lost" | "ok" | "skipped" | "info";
      readonly key: string;
      readonly tick: number;
      readonly why?: string;
    })
  /** All calls of a burst on free keys, which began at `from`, have settled. */
  | (BaseEvent & {
      readonly op: "burst";
      readonly from: number;
      readonly calls: number;
      readonly failed: number;
      readonly why?: string;
    })
  /** The monitor polled the server directly, without a proxy, at `asked`, and had all replies at `ts`. */
  | (BaseEvent & { readonly op: "look"; readonly asked: number })
  /** The event loop was blocked from `from` to `ts`. */
  | (BaseEvent & { readonly op: "stall"; readonly from: number })
  /** A renewal, a release or another request failed, and the worker continued. */
  | (BaseEvent & { readonly op: "trouble"; readonly what: string })
  /** The last event of a process. `left` is a normal exit, and `heard` means that the process leaked listeners. */
  | (BaseEvent & {
      readonly op: "end";
      readonly how: "killed" | "left" | "crashed" | "stuck" | "heard";
      readonly why?: string;
    })
  /** The nemesis started to inject a fault, injected it, failed to inject it, or healed it. */
  | (BaseEvent & {
      readonly op: "fault";
      readonly phase: "invoke" | "ok" | "fail" | "healed";
      readonly id: number;
      readonly fault: string;
      /** True if the fault had no effect. */
      readonly missed?: boolean;
      /** The workers whose links the fault left alone. */
      readonly spared?: readonly string[] | undefined;
      readonly why?: string;
    });

/** The fenced register checks fencing tokens, and the unfenced register does not. */
export type RegisterName = "fenced" | "unfenced";

/** Returns the time in milliseconds on the monotonic clock that all processes of the host share. */
export function now(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
