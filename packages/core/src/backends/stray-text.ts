import { schemeOf } from "../config/check-config.js";
import { durationIn } from "../config/durations.js";
import type { ProviderContext } from "../contract/provider.js";
import { isSecret } from "../errors/masked-text.js";

/** A trailing comment. `docker --env-file` and systemd keep it as part of the variable's value. */
const comment = /\s(?:[#;]|\/\/|--\s|\/\*)/;
/**
 * Whitespace in the query, after the extension of a database file, or at the end. Elsewhere in a path, spaces are
 * legitimate.
 */
const strayWhitespace = /\?.*\s|\.(?:db|sqlite)3?\s[^/]*$|\s$/s;
const invisible = /[\p{Cc}\p{Cf}\u00a0]/u;
const invisibleEnd = /^[\s\p{Cc}\p{Cf}]|[\s\p{Cc}\p{Cf}]$/u;
const invisibleEndProblem = "begins or ends with a space or an invisible character";
/**
 * Trailing punctuation. A name may intentionally end in `:`, `/`, `-` or `_`, and a trailing `&` in a query is
 * harmless.
 */
const punctuation = /(?![:/&?])[\p{Po}\p{Ps}\p{Pi}\p{Pf}|<>`~^$]$|^[^?]*&$/u;
/** A certificate in an option of a third-party adapter normally ends with a line break. */
const pemBlock = /-----BEGIN /;
const openingBrackets: Readonly<Record<string, string>> = { ")": "(", "]": "[", "}": "{" };

/**
 * Warns about text that probably ended up in an entry by accident. Adapters treat such text as part of a namespace or
 * file name, so this process would not exclude a process that has the clean value. The warning never quotes the text,
 * because it may contain a password.
 *
 * `createLocks` checks every entry. An adapter calls this only for the URL and the options that it gets from code.
 */
export function warnOfStrayText(entry: object, context: ProviderContext): void {
  const { url, ...options } = entry as Readonly<Record<string, unknown>>;
  const report = (subject: string, problem: string, remedy: string): void => {
    const risk = "That can select another namespace or file, so that two processes hold the same lock.";
    context.emit({ code: "STRAY_TEXT", message: `${subject} ${problem}. ${risk} ${remedy}` });
  };
  if (typeof url === "string") {
    const problem = strayTextIn(url);
    const subject = `The ${schemeOf(url)} URL`;
    if (problem !== undefined) {
      report(subject, problem, "Remove it, also from DLOCK_URL, or percent-encode it if it is intended.");
    } else if (decodedNamesIn(url).some((name) => invisibleEnd.test(name))) {
      report(subject, `has a name that ${invisibleEndProblem}`, "Remove it from all processes at the same time.");
    }
  }
  // An environment variable can also carry such text into an option, as in "namespace": "${NAMESPACE}".
  for (const [name, value] of Object.entries(options)) {
    if (typeof value !== "string" || isExempt(name, value) || pemBlock.test(value)) continue;
    if (/^.*[ \t]#/.test(value)) {
      report(`The option ${name}`, "contains a comment", "Put the comment on a line of its own.");
    } else if (invisibleEnd.test(value)) {
      report(`The option ${name}`, invisibleEndProblem, "Remove it from all processes at the same time.");
    }
  }
}

/** Encoding does not show that such a character is intended, because a program encodes whatever a variable contains. */
function decodedNamesIn(url: string): readonly string[] {
  return withoutExemptText(url)
    .split(/[/?&=]/)
    .map(decodeIfValid);
}

function decodeIfValid(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function strayTextIn(url: string): string | undefined {
  // Check this before removing credentials: a comment that contains an @ would be removed as if it were a password.
  if (comment.test(url)) return "contains a comment";
  const text = withoutExemptText(url);
  if (text.includes("#")) return "contains a #";
  if (invisible.test(text)) return "contains an invisible character";
  if (strayWhitespace.test(text)) return "contains a space";
  const endsInHostName = /^[^/]*\/\/[^/?]*\.$/.test(text);
  const opener = openingBrackets[text.slice(-1)];
  const isUnbalanced = opener !== undefined && !text.includes(opener);
  return (punctuation.test(text) && !endsInHostName) || isUnbalanced ? "ends with punctuation" : undefined;
}

/** A secret may contain any character, and a duration may contain spaces, so both would cause false warnings. */
function isExempt(name: string, value: string): boolean {
  return isSecret(name) || durationIn(name, value) !== undefined;
}

/** Removes the credentials and the values of exempt options. */
function withoutExemptText(url: string): string {
  return url
    .replace(/^([^:]*:\/\/)[^/?]*@/, "$1")
    .replaceAll(/([?&])([\w.-]+)=([^&]*)/g, (option, separator: string, name: string, value: string) =>
      isExempt(name, decodeIfValid(value)) ? `${separator}${name}=` : option,
    );
}
