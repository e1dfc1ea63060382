declare module "redlock-4" {
  interface Lock {
    unlock(): Promise<void>;
  }
  export default class Redlock {
    constructor(clients: never, settings?: object);
    lock(resource: string | string[], ttl: number): Promise<Lock>;
  }
}

declare module "redlock-5" {
  interface Lock {
    release(): Promise<unknown>;
  }
  export default class Redlock {
    constructor(clients: never, settings?: object);
    acquire(resources: string[], duration: number): Promise<Lock>;
    using(resources: string[], duration: number, settings: object, routine: () => Promise<unknown>): Promise<unknown>;
  }
}
