import { schemeOf } from "../config/check-config.js";
import type { ProviderContext, ProviderEntry } from "../contract/provider.js";
import { isSecret } from "../errors/masked-text.js";

/** `docker --env-file` and systemd keep a comment behind a value. */
const comment = /\s(?:[#;]|\/\/|--\s|\/\*)/;
/** A path may have spaces, but hardly behind the extension of a database file. */
const secondWord = /\?.*\s|\.(?:db|sqlite)3?\s[^/]*$|\s$/s;
const invisible = /[\p{Cc}\p{Cf}\u00a0]/u;
/** A name may end in `:`, `/`, `-` or `_` on purpose. An empty option at the end of a query changes nothing. */
const punctuation = /(?![:/&?])[\p{Po}\p{Ps}\p{Pi}\p{Pf}|<>`~^$]$|^[^?]*&$/u;
const openers: Readonly<Record<string, string>> = { ")": "(", "]": "[", "}": "{" };

/**
 * Warns of text in an entry that was likely not meant as part of it. Adapters take such text for part of a namespace or
 * a file name, so this process would not exclude one that has the plain value. The message quotes none of the text,
 * which may have a password.
 */
export function reportStrayText({ url, ...options }: ProviderEntry, context: ProviderContext): void {
  const report = (subject: string, found: string, remedy: string): void => {
    const risk = "That can select another namespace or file, so that two processes hold the same lock.";
    context.emit({ code: "STRAY_TEXT", message: `${subject} ${found}. ${risk} ${remedy}` });
  };
  const found = strayTextIn(url);
  if (found !== undefined) {
    report(
      `The ${schemeOf(url)} URL`,
      found,
      "Remove it, also from DLOCK_URL, or percent-encode it if it is intended.",
    );
  }
  // A variable brings its comment into an option too: "namespace": "${NAMESPACE}".
  for (const [name, value] of Object.entries(options)) {
    const hasComment = typeof value === "string" && !isSecret(name) && /^.*[ \t]#/.test(value);
    if (hasComment) report(`The option ${name}`, "contains a comment", "Put the comment on a line of its own.");
  }
}

function strayTextIn(url: string): string | undefined {
  // Before the credentials are removed: a comment may have an @.
  if (comment.test(url)) return "contains a comment";
  const text = withoutSecrets(url);
  if (text.includes("#")) return "contains a #";
  if (invisible.test(text)) return "contains an invisible character";
  if (secondWord.test(text)) return "contains a space";
  const endsInHostName = /^[^/]*\/\/[^/?]*\.$/.test(text);
  const opener = openers[text.slice(-1)];
  const isUnbalanced = opener !== undefined && !text.includes(opener);
  return (punctuation.test(text) && !endsInHostName) || isUnbalanced ? "ends with punctuation" : undefined;
}

/** A password may have any character. */
function withoutSecrets(url: string): string {
  return url
    .replace(/^([^:]*:\/\/)[^/?]*@/, "$1")
    .replaceAll(/([?&])([\w.-]+)=[^&]*/g, (option, separator: string, name: string) =>
      isSecret(name) ? `${separator}${name}=` : option,
    );
}
