import { fitsPattern } from "../contract/key-pattern.js";

/** A text between the stars of a pattern, and where a key that fits has it. */
interface Literal {
  readonly text: string;
  readonly place: "start" | "end" | "anywhere";
}

/** The patterns whose rarest parts have the same place and length. */
interface Shelf {
  readonly place: Literal["place"];
  readonly length: number;
  /** Indexes of patterns, in their order, by the text of that part. */
  readonly byText: Map<string, number[]>;
}

/** Finds the pattern that decides about a key. Tries only those patterns whose rarest part the key has. */
export class PatternIndex {
  /** The most specific one comes first. */
  readonly #patterns: readonly string[];
  readonly #shelves = new Map<string, Shelf>();

  constructor(patterns: readonly string[]) {
    this.#patterns = patterns.toSorted(bySpecificity);
    const parts = this.#patterns.map(partsOf);
    const uses = new Map<string, number>();
    for (const { text } of parts.flat()) uses.set(text, (uses.get(text) ?? 0) + 1);
    // Every key has the empty text.
    const usesOf = ({ text }: Literal): number => (text === "" ? Number.POSITIVE_INFINITY : (uses.get(text) ?? 0));
    for (const [index, own] of parts.entries()) {
      this.#add(
        index,
        own.reduce((rarest, part) => (usesOf(part) < usesOf(rarest) ? part : rarest)),
      );
    }
  }

  /**
   * Returns `undefined` when no pattern fits. Of several that fit, the one with the most characters besides its stars wins,
   * then the one with the fewest stars, then the first in the alphabet.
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

/** Those with a fixed place come first: one look at a key finds them. */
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
