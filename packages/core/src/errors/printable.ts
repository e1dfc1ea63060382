/** Control characters, line separators and bidirectional text overrides. */
const controlCharacters = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const shortEscapes: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/**
 * Escapes control characters in JSON style, so that the string prints as a single line. Keys may come from untrusted
 * input, and must not be able to forge log lines.
 */
export function printable(text: string): string {
  return text.replace(
    controlCharacters,
    (found) => shortEscapes[found] ?? `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
