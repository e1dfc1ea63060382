import { schemeOf } from "../config/check-config.js";
import type { ProviderContext, ProviderEntry } from "../contract/provider.js";
import { isSecret } from "../errors/masked-text.js";

/** A trailing comment. `docker --env-file` and systemd keep it as part of the variable's value. */
const comment = /\s(?:[#;]|\/\/|--\s|\/\*)/;
/**
 * Whitespace in the query, after the extension of a database file, or at the end. Elsewhere in a path, spaces are
 * legitimate.
 */
const strayWhitespace = /\?.*\s|\.(?:db|sqlite)3?\s[^/]*$|\s$/s;
const invisible = /[\p{Cc}\p{Cf}\u00a0]/u;
/**
 * Trailing punctuation. A name may intentionally end in `:`, `/`, `-` or `_`, and a trailing `&` in a query is
 * harmless.
 */
const punctuation = /(?![:/&?])[\p{Po}\p{Ps}\p{Pi}\p{Pf}|<>`~^$]$|^[^?]*&$/u;
const openingBrackets: Readonly<Record<string, string>> = { ")": "(", "]": "[", "}": "{" };

/**
 * Warns about text that probably ended up in an entry by accident. Adapters treat such text as part of a namespace or
 * file name, so this process would not exclude a process that has the clean value. The warning never quotes the text,
 * because it may contain a password.
 */
export function warnOfStrayText({ url, ...options }: ProviderEntry, context: ProviderContext): void {
  const report = (subject: string, problem: string, remedy: string): void => {
    const risk = "That can select another namespace or file, so that two processes hold the same lock.";
    context.emit({ code: "STRAY_TEXT", message: `${subject} ${problem}. ${risk} ${remedy}` });
  };
  const problem = strayTextIn(url);
  if (problem !== undefined) {
    report(
      `The ${schemeOf(url)} URL`,
      problem,
      "Remove it, also from DLOCK_URL, or percent-encode it if it is intended.",
    );
  }
  // An environment variable can also carry a comment into an option, as in "namespace": "${NAMESPACE}".
  for (const [name, value] of Object.entries(options)) {
    const hasComment = typeof value === "string" && !isSecret(name) && /^.*[ \t]#/.test(value);
    if (hasComment) report(`The option ${name}`, "contains a comment", "Put the comment on a line of its own.");
  }
}

function strayTextIn(url: string): string | undefined {
  // Check this before removing credentials: a comment that contains an @ would be removed as if it were a password.
  if (comment.test(url)) return "contains a comment";
  const text = withoutSecrets(url);
  if (text.includes("#")) return "contains a #";
  if (invisible.test(text)) return "contains an invisible character";
  if (strayWhitespace.test(text)) return "contains a space";
  const endsInHostName = /^[^/]*\/\/[^/?]*\.$/.test(text);
  const opener = openingBrackets[text.slice(-1)];
  const isUnbalanced = opener !== undefined && !text.includes(opener);
  return (punctuation.test(text) && !endsInHostName) || isUnbalanced ? "ends with punctuation" : undefined;
}

/** Removes credentials, which may contain any character and would cause false warnings. */
function withoutSecrets(url: string): string {
  return url
    .replace(/^([^:]*:\/\/)[^/?]*@/, "$1")
    .replaceAll(/([?&])([\w.-]+)=[^&]*/g, (option, separator: string, name: string) =>
      isSecret(name) ? `${separator}${name}=` : option,
    );
}
