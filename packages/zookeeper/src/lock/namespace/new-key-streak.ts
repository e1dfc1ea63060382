/**
 * Predicts whether a key has no lock node yet, from how many keys in a row had none, as with `order:<id>`. There are two
 * levels of confidence, because a wrong prediction costs either a rejected request or a round trip.
 */
export class NewKeyStreak {
  #length = 0;
  #minReliableLength = 32;
  #creationsInFlight = 0;

  get wasLastKeyNew(): boolean {
    return this.#length > 0;
  }

  /** True if saving requests is worth the risk of a round trip. It never is for a lone call, which would gain no time. */
  get isReliable(): boolean {
    return this.#creationsInFlight > 0 && this.#length >= this.#minReliableLength;
  }

  /** Awaits the creation of a lock node, which resolves with true if it has made a new container. */
  async track(creation: Promise<boolean>): Promise<boolean> {
    let isNew = false;
    this.#creationsInFlight += 1;
    try {
      isNew = await creation;
      // With this exponential backoff, a process that keeps meeting the keys of others stops taking the risk.
      if (!isNew && this.#length >= this.#minReliableLength) this.#minReliableLength *= 2;
      return isNew;
    } finally {
      this.#creationsInFlight -= 1;
      this.#length = isNew ? this.#length + 1 : 0;
    }
  }
}
