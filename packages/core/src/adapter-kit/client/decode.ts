/** The byte order marks of UTF-16. */
const byteOrderMarks = [
  { bytes: [0xff, 0xfe], encoding: "utf-16le" },
  { bytes: [0xfe, 0xff], encoding: "utf-16be" },
] as const;

/** The character that `TextDecoder` substitutes for invalid bytes. */
export const replacementCharacter = "\uFFFD";

/** Decodes a file as UTF-16 if it starts with a UTF-16 byte order mark, and as UTF-8 otherwise. Strips the mark. */
export function decode(file: Uint8Array): string {
  const found = byteOrderMarks.find(({ bytes }) => bytes.every((byte, index) => file[index] === byte));
  return new TextDecoder(found?.encoding ?? "utf-8").decode(file);
}
