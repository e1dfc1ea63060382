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

  /**
   * True if the streak is long enough to create the lock node and the claim's node in one request. That saves requests,
   * but costs a round trip if the lock node exists. A lone call would gain no time, so another creation must be in
   * flight.
   */
  get isReliable(): boolean {
    return this.#creationsInFlight > 0 && this.#length >= this.#minReliableLength;
  }

  /** Awaits the creation of a lock node, which resolves with true if it has made a new container. */
  async track(creation: Promise<boolean>): Promise<boolean> {
    let isNew = false;
    this.#creationsInFlight += 1;
    try {
      isNew = await creation;
      // A long streak has ended at a key that exists, so require twice as long a streak next time. A process that keeps
      // meeting the keys of others thus stops risking the extra round trip.
      if (!isNew && this.#length >= this.#minReliableLength) this.#minReliableLength *= 2;
      return isNew;
    } finally {
      this.#creationsInFlight -= 1;
      this.#length = isNew ? this.#length + 1 : 0;
    }
  }
}
