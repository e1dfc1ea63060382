/**
 * Strings that some store, protocol or language case-folds, trims, normalises, truncates, quotes, splits or interprets.
 * The strings in one row are easily confused with each other.
 */
const similarTexts: readonly (readonly string[])[] = [
  ["'", '"', "`", "''", "\\'", "';--", '" OR ""="', "$$", "$1", "?", "??", ":key", "/*x*/"],
  ["%", "_", "*", "?*", "[a-z]", ".*", "^x", "%s", "%%"],
  ["{", "}", "{}", "{x}", "}{", "{{x}}", "[]", "()"],
  [":", "::", "|", "|g", "~", "~~", ",", "#0/1", "@", "&", "="],
  ["/", "//", "./", "../", "/../..", "\\", "\\\\", "..\\", "%offset", "%2F", "%2f", "%41"],
  [" ", "  ", "\t", "\n", "\r\n", "\r", "\u00a0", "\u3000", "\ufeff"],
  ["a", "A", "ä", "Ä", "ß", "ss", "ẞ", "SS", "i", "I", "ı", "İ", "σ", "ς", "Σ"],
  ["é", "e\u0301", "\u00c5", "\u212b", "A\u030a", "\ufb01", "fi", "Ａ", "한", "\u1112\u1161\u11ab"],
  ["\u200b", "\u200d", "\u202e", "\u2066", "\u00ad", "שלום", "مرحبا"],
  ["🔑", "🔒", "👩‍👩‍👧", "👩👩👧", "🇩🇪", "❤", "❤\ufe0f"],
  ["\u0001", "\u001f", "\u007f", "\u0085", "\ue000", "\ufffd", "\ufffe", "\uffff", "\u{10ffff}"],
  ["\\0", "\\u0000", "%00", "${x}", "#{x}", "&amp;", "KEYS[1]", 'return redis.call("FLUSHALL")', "\r\nFLUSHALL\r\n"],
  ["0", "00", "-0", "1e1", "null", "NaN", "undefined", "true"],
];
const pieces = similarTexts.flat();
/** Strings that are dangerous only as a whole key. */
const bareStrings = [
  "__proto__",
  "constructor",
  "toString",
  "hasOwnProperty",
  "%offset",
  "lock-",
  "zookeeper",
  "nobody",
];
/** Core's maximum length in UTF-8 bytes. */
const maxKeyBytes = 1_024;

/**
 * Returns `count` distinct strings of at most `maxBytes` bytes. Except for `bareStrings`, they all contain `uniqueId`,
 * so that they cannot collide with the keys of other tests.
 */
export function hostileTexts(uniqueId: string, count: number, maxBytes: number = maxKeyBytes): readonly string[] {
  const texts = new Set([
    ...bareStrings,
    ...pieces.map((piece) => uniqueId + piece),
    ...atTheLimit(uniqueId, maxBytes),
  ]);
  while (texts.size < count) texts.add(randomMix(uniqueId));
  return [...texts].slice(0, count);
}

/** Returns strings that are dangerous as prefixes. */
export function hostilePrefixes(): readonly string[] {
  return ["t1:", "t2:", "t1", "t1::", ...similarTexts.flatMap((row) => row.slice(0, 3))];
}

/** Returns strings that every provider must reject. */
export function refusedTexts(): readonly string[] {
  const tooLong = ["k".repeat(maxKeyBytes + 1), "🔑".repeat(maxKeyBytes / 4 + 1)];
  return ["", "\0", "a\0", "\0a", "a\0b", "a\ud83d", "\udd11a", "\udd11\ud83d", ...tooLong];
}

/** Returns strings of the maximum length that differ only at the end, to detect truncation. */
function atTheLimit(uniqueId: string, maxBytes: number): readonly string[] {
  return ["x", "X", "y", "é", "e\u0301", "🔑", "🔒"].map((end) => {
    const left = maxBytes - Buffer.byteLength(uniqueId + end);
    return uniqueId + "é".repeat(Math.floor(left / 2)) + "-".repeat(left % 2) + end;
  });
}

/** Returns a random combination of pieces. It needs no seed, because a failure message shows the string itself. */
function randomMix(uniqueId: string): string {
  const some = Array.from({ length: 1 + Math.floor(Math.random() * 4) }, () => pickRandom(pieces));
  const index = Math.floor(Math.random() * (some.length + 1));
  return [...some.slice(0, index), uniqueId, ...some.slice(index)].join("");
}

function pickRandom(texts: readonly string[]): string {
  return texts[Math.floor(Math.random() * texts.length)] ?? "";
}
