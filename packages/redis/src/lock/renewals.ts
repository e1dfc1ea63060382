import { isNativeError } from "node:util/types";
import { Batch, isRetryable } from "@dlock/core/adapter";
import type { CommandConnections } from "../client/command-connections.js";
import { isErrorReply } from "../client/errors/error-reply.js";
import { toLockError } from "../client/errors/lock-error.js";
import type { LockKeys } from "../client/keys/lock-keys.js";
import type { ClaimScripts } from "./scripts/claim-scripts.js";
import type { RenewArgs, RenewReply } from "./scripts/renew.js";

interface Renewal {
  readonly keys: LockKeys;
  readonly args: RenewArgs;
  /** Monotonic ms until which the call may wait for a connection. */
  readonly deadline: number;
  readonly resolve: (reply: RenewReply | Promise<RenewReply>) => void;
  readonly reject: (error: unknown) => void;
}

const renewed: RenewReply = { outcome: "held", serverMicros: 0, left: 0 };
/** So many leases are renewed by one script: everybody else waits for it. */
const mostTogether = 100;

/** Renews the leases of one process. Those that are due at the same time share a script. */
export class Renewals {
  readonly #connections: CommandConnections;
  readonly #scripts: ClaimScripts;
  readonly #batch = new Batch<Renewal>((renewals) => void this.#renewAll(renewals), mostTogether);

  constructor(connections: CommandConnections, scripts: ClaimScripts) {
    this.#connections = connections;
    this.#scripts = scripts;
  }

  /** Resolves as the script `renew` does. Rejects with the driver's error. */
  renew(keys: LockKeys, args: RenewArgs, deadline: number): Promise<RenewReply> {
    // A cluster takes no script with keys of several slots.
    if (this.#connections.isSharded || !args.alone || args.shortenUntil !== "") {
      return this.#renewOne(keys, args, deadline);
    }
    return new Promise((resolve, reject) => this.#batch.add({ keys, args, deadline, resolve, reject }));
  }

  #renewOne(keys: LockKeys, args: RenewArgs, deadline: number): Promise<RenewReply> {
    return this.#connections.run(this.#scripts.renew, keys, args, deadline);
  }

  async #renewAll(renewals: readonly Renewal[]): Promise<void> {
    const held = await this.#askTogether(renewals);
    renewals.forEach(({ keys, args, deadline, resolve, reject }, index) => {
      if (isNativeError(held)) reject(held);
      else resolve(held[index] ? renewed : this.#renewOne(keys, args, deadline));
    });
  }

  /** Resolves with true for each lease that was renewed, or with an error if nobody knows. */
  async #askTogether(renewals: readonly Renewal[]): Promise<readonly boolean[] | Error> {
    const [first] = renewals;
    if (first === undefined || renewals.length === 1) return [];
    const leases = renewals.map(({ keys, args }) => ({ lock: keys.lock, claimName: args.claimName, ttl: args.ttl }));
    try {
      return await this.#connections.run(this.#scripts.renewAll, first.keys, leases, first.deadline);
    } catch (error) {
      // What the server refuses for one of them must not cost the others. After other trouble, core asks again for all of them together.
      return isErrorReply(error) && !isRetryable(toLockError(error)) ? [] : (error as Error);
    }
  }
}
