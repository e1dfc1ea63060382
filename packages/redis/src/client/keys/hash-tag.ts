import { extendCrc, hashSlotCount } from "./hash-slot.js";

const digits = "0123456789abcdefghijklmnopqrstuvwxyz";
/** For each slot, the smallest number that hashes to it, or -1 if the search has not found one yet. */
const tagNumbers = new Int32Array(hashSlotCount).fill(-1);
/** The checksum of the base-36 form of each number tried so far. */
const checksums: number[] = [];

/**
 * Returns the hash tag that puts our keys into a slot: the smallest base-36 number that hashes to it. The tags are part
 * of the stored layout (see LAYOUT.md), and are computed lazily.
 */
export function hashTagOf(slot: number): string {
  if (!(slot in tagNumbers)) throw new RangeError(`there is no slot ${slot}`);
  while (tagNumbers[slot] === -1) hashNextNumber();
  return String(tagNumbers[slot]?.toString(digits.length));
}

/**
 * Hashes the next number. A process's first lock needs thousands of checksums, so this reuses the stored checksum of
 * the number's leading digits and extends it by the last digit.
 */
function hashNextNumber(): void {
  const next = checksums.length;
  const start = next < digits.length ? 0 : (checksums[Math.floor(next / digits.length)] ?? 0);
  const checksum = extendCrc(start, digits.charCodeAt(next % digits.length));
  checksums.push(checksum);
  const slot = checksum % hashSlotCount;
  if (tagNumbers[slot] === -1) tagNumbers[slot] = next;
}
