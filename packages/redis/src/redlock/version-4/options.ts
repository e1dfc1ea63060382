/** Gets the default Lua script, and returns the script to run. */
export type ScriptFunction = (script: string) => string;

/** The options of redlock 4. As there, a script that is not a function is ignored. */
export interface Options {
  /** The fraction of a ttl by which clocks may drift. Default: 0.01. */
  driftFactor?: number | undefined;
  /** The number of attempts after the first one, or -1 for no limit. Default: 10. */
  retryCount?: number | undefined;
  /** Milliseconds between two attempts. Default: 200. */
  retryDelay?: number | undefined;
  /** Milliseconds by which that delay varies at random. Default: 100. */
  retryJitter?: number | undefined;
  /** Customizes the script that sets the keys. */
  lockScript?: ScriptFunction | string | undefined;
  /** Customizes the script that deletes the keys. */
  unlockScript?: ScriptFunction | string | undefined;
  /** Customizes the script that renews the keys. */
  extendScript?: ScriptFunction | string | undefined;
}
