import { InvalidArgumentError } from "commander";

/** Returns a parser for an integer from `min` to `max`, inclusive. */
export function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    if (/^\d+$/.test(text) && Number(text) >= least && Number(text) <= most) return Number(text);
    throw new InvalidArgumentError(`Write a whole number from ${least} to ${most}.`);
  };
}

/** Parses a fencing token in decimal notation. */
export function parseToken(text: string): bigint {
  if (/^\d+$/.test(text)) return BigInt(text);
  throw new InvalidArgumentError("Write the number that dlock inspect shows.");
}
