// Version 4 has no types, and version 5 does not export its types.
declare module "redlock-4" {
  import type { Redis } from "ioredis";
  interface Lock {
    unlock(): PromiseLike<void>;
  }
  export default class Redlock {
    constructor(clients: readonly Redis[], settings: { readonly retryCount: number });
    lock(key: string, ttl: number): PromiseLike<Lock>;
  }
}

declare module "redlock-5" {
  import type { Redis } from "ioredis";
  interface Lock {
    release(): Promise<unknown>;
  }
  export default class Redlock {
    constructor(clients: readonly Redis[], settings: { readonly retryCount: number });
    acquire(keys: readonly string[], ttl: number): Promise<Lock>;
  }
}
