/**
 * The ranges of code points that ZooKeeper rejects in node names: control characters, surrogates, private-use and
 * special characters, and everything outside the Basic Multilingual Plane.
 */
const forbiddenRanges = [
  [0, 0x1f],
  [0x7f, 0x9f],
  [0xd800, 0xf8ff],
  [0xfff0, 0x10ffff],
] as const;

/** True if ZooKeeper does not allow the character in a node name. */
export function isForbiddenInName(character: string): boolean {
  const point = character.codePointAt(0) ?? 0;
  return character === "/" || forbiddenRanges.some(([first, last]) => point >= first && point <= last);
}
