import type { Locks } from "../../api/locks.js";
import type { Signal } from "../../contract/signal.js";
import type { LeaderOptions, Settings } from "../leader/leader-options.js";
import type { LeadEachOptions, LeadEachTask } from "./lead-each-options.js";

/** What the parts of one call of `leadEach` share. */
export interface Context {
  readonly locks: Locks;
  readonly name: string;
  readonly keys: LeadEachOptions["keys"];
  readonly task: LeadEachTask;
  /** The options as the caller gave them, which each key's `leader` receives. */
  readonly leaderOptions: LeaderOptions;
  readonly settings: Settings;
  /** Returns an entry of the list if it can have a leader, and otherwise throws `LockConfigError`. */
  readonly checkKey: (key: unknown) => string;
  /** Aborts when the call begins to end. */
  readonly stop: Signal;
}

/** Returns the name of the election for a key. */
export function electionOf(name: string, key: string): string {
  return `${name}:${key}`;
}

/** Returns the key of the fleet's read lock. No key is empty, so no election has this name. */
export function fleetKeyOf(name: string): string {
  return electionOf(name, "");
}
