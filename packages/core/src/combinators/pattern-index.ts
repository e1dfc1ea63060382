import { fitsPattern } from "../contract/key-pattern.js";

/** A literal part of a pattern, between its wildcards, and the position at which a matching key must contain it. */
interface Literal {
  readonly text: string;
  readonly place: "start" | "end" | "anywhere";
}

/** A group of patterns whose rarest literals have the same position and length. */
interface Shelf {
  readonly place: Literal["place"];
  readonly length: number;
  /** Maps the text of a literal to the indexes of its patterns, in ascending order. */
  readonly byText: Map<string, number[]>;
}

/**
 * Finds the most specific pattern that matches a key. Each pattern is indexed by its rarest literal, so a lookup tests
 * only the patterns whose literal occurs in the key.
 */
export class PatternIndex {
  /** Sorted from most to least specific. */
  readonly #patterns: readonly string[];
  readonly #shelves = new Map<string, Shelf>();

  constructor(patterns: readonly string[]) {
    this.#patterns = patterns.toSorted(bySpecificity);
    const parts = this.#patterns.map(partsOf);
    const uses = new Map<string, number>();
    for (const { text } of parts.flat()) uses.set(text, (uses.get(text) ?? 0) + 1);
    // The empty string occurs in every key, so it is the worst literal to index by.
    const usesOf = ({ text }: Literal): number => (text === "" ? Number.POSITIVE_INFINITY : (uses.get(text) ?? 0));
    for (const [index, own] of parts.entries()) {
      this.#add(
        index,
        own.reduce((rarest, part) => (usesOf(part) < usesOf(rarest) ? part : rarest)),
      );
    }
  }

  /**
   * Returns the matching pattern with the most literal characters, or `undefined` if none matches. Ties go to the
   * pattern with the fewest wildcards, and then to the first in alphabetical order.
   */
  mostSpecific(key: string): string | undefined {
    let best = this.#patterns.length;
    const decides = (index: number): boolean => index >= best || fitsPattern(this.#patterns[index] ?? "", key);
    for (const { place, length, byText } of this.#shelves.values()) {
      if (length > key.length) continue;
      const last = place === "start" ? 0 : key.length - length;
      for (let at = place === "end" ? last : 0; at <= last; at++) {
        best = Math.min(best, byText.get(key.slice(at, at + length))?.find(decides) ?? best);
      }
    }
    return this.#patterns[best];
  }

  #add(index: number, { text, place }: Literal): void {
    const name = `${place} ${text.length}`;
    const shelf: Shelf = this.#shelves.get(name) ?? { place, length: text.length, byText: new Map() };
    const indexes = shelf.byText.get(text) ?? [];
    indexes.push(index);
    shelf.byText.set(text, indexes);
    this.#shelves.set(name, shelf);
  }
}

/**
 * Splits a pattern into literals. The prefix and suffix come first so that they win ties: each takes only one lookup
 * per key.
 */
function partsOf(pattern: string): readonly Literal[] {
  const [start = "", ...rest] = pattern.split("*");
  return [
    { text: start, place: "start" },
    { text: rest.pop() ?? "", place: "end" },
    ...rest.map((text): Literal => ({ text, place: "anywhere" })),
  ];
}

function bySpecificity(one: string, other: string): number {
  const [stars, otherStars] = [one.split("*").length, other.split("*").length];
  return other.length - otherStars - (one.length - stars) || stars - otherStars || (one < other ? -1 : 1);
}
