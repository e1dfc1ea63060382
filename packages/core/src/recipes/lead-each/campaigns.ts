import { monotonicNow } from "../../time/clock.js";
import { onAbort } from "../../time/on-abort.js";
import { assign } from "./assignment.js";
import { Campaign, type Role } from "./campaign.js";
import type { Context } from "./context.js";
import { ThrottledWarning } from "./throttled-warning.js";
import { Turns } from "./turns.js";

/** The member that should lead a key, and the monotonic time since which this process has thought so. */
interface Home {
  readonly member: string;
  readonly since: number;
}

/** Starts and stops the campaigns of this process, as the keys and the fleet change. */
export class Campaigns {
  readonly #context: Context;
  readonly #self: string;
  readonly #turns: Turns;
  readonly #cannotCampaign: ThrottledWarning;
  /** A campaign stays here until its task has ended, so a key never has two tasks in one process. */
  readonly #running = new Map<string, Campaign>();
  readonly #endings = new Set<Promise<void>>();
  #keys: ReadonlySet<string> = new Set();
  #fleet: ReadonlySet<string> = new Set();
  #homes: ReadonlyMap<string, Home> = new Map();
  /** Set while most of the tasks of this process's own keys fail. */
  #failingSince: number | undefined;

  constructor(context: Context, self: string) {
    this.#context = context;
    this.#self = self;
    this.#turns = new Turns(self, context.settings.lease);
    this.#cannotCampaign = new ThrottledWarning(context);
    onAbort(context.stop, () => {
      for (const campaign of this.#running.values()) campaign.stop(context.stop.reason);
    });
  }

  setKeys(keys: ReadonlySet<string>): void {
    this.#keys = keys;
    if (this.#fleet.size === 0) return;
    this.#reassign();
    this.#startOwn();
  }

  /** Call this after each poll, even if the fleet is the same, because it also starts the checks that are due. */
  setFleet(fleet: ReadonlySet<string>): void {
    const hasChanged = fleet.symmetricDifference(this.#fleet).size > 0;
    this.#fleet = fleet;
    if (hasChanged) this.#reassign();
    this.#startOwn();
    this.#returnKeysAfterOutage();
    this.#startChecks();
  }

  /** After the stop, resolves when all tasks have ended. */
  async ended(): Promise<void> {
    await Promise.all(this.#endings);
  }

  #reassign(): void {
    const [previous, homes, now] = [this.#homes, new Map<string, Home>(), monotonicNow()];
    for (const [key, member] of assign(this.#keys, this.#fleet)) {
      const home = previous.get(key);
      homes.set(key, home?.member === member ? home : { member, since: now });
    }
    this.#homes = homes;
    for (const [key, campaign] of this.#running) {
      const home = homes.get(key);
      if (home?.member === this.#self) campaign.becomeHome();
      else if (home !== previous.get(key)) campaign.stop();
    }
  }

  #startOwn(): void {
    for (const [key, { member }] of this.#homes) {
      if (member === this.#self) this.#start(key, "home");
    }
  }

  #startChecks(): void {
    const isMyTurn = this.#turns.next(this.#fleet);
    // A new home needs time to learn of its key, and to be elected.
    const settledSince = monotonicNow() - this.#context.settings.lease;
    for (const [key, { member, since }] of this.#homes) {
      const isDue = member !== this.#self && since <= settledSince && isMyTurn(key, member);
      if (isDue) this.#start(key, "stand-in");
    }
  }

  /**
   * When a service that all tasks need is down, every home backs off, and stand-ins get many keys as it comes back. The
   * homes were not at fault, so a process whose own tasks failed too returns those keys once its tasks work again.
   */
  #returnKeysAfterOutage(): void {
    const campaigns = [...this.#running.values()];
    const own = campaigns.filter(({ role }) => role === "home");
    if (own.filter(({ isFailing }) => isFailing).length > own.length / 2) {
      this.#failingSince ??= monotonicNow();
      return;
    }
    const failingSince = this.#failingSince;
    if (failingSince === undefined) return;
    this.#failingSince = undefined;
    for (const campaign of campaigns) {
      const { role, leadingSince = Number.POSITIVE_INFINITY } = campaign;
      if (role === "stand-in" && leadingSince >= failingSince) campaign.stop();
    }
  }

  #start(key: string, role: Role): void {
    if (this.#running.has(key) || this.#context.stop.aborted) return;
    const campaign = new Campaign(this.#context, key, role);
    this.#running.set(key, campaign);
    const ending: Promise<void> = campaign
      .run()
      .catch((error: unknown) => this.#cannotCampaign.emit(`cannot campaign for "${key}"`, error))
      .finally(() => {
        this.#running.delete(key);
        this.#endings.delete(ending);
      });
    this.#endings.add(ending);
  }
}
