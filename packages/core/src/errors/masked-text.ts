const hidden = "…";
/** Longer strings are truncated before they are scanned, because a hostile server can send a message of any length. */
const maxScannedLength = 10_000;

/** Matches the names of fields and URL parameters whose values are secret. */
const secret =
  /pass(?!ive|ing)|secret|token|credential|bearer|signature|pfx|jwt|(?:^|[._-])pwd?$|auth(?!or|ent)|authorization|cookie|[a-z_-]key$/i;
/** Fields that contain lock keys. They are not masked: `tenant:orders:42` is not a URL, and `{user}:42` is not JSON. */
const lockFields = /^(?:key|keys|routes)$|(?:^|\.)(?:prefix|namespace|owner)$/;
/** The placeholder with which dlock's own messages show where credentials go in a URL. It must not be masked. */
const example = /(\[user:password@\])/;

const ticketId = /(dlock-ticket1\.[\w-]*\.)[\da-f]+/g;
const pem = /-----BEGIN.*?(?:-----END.*?-----|$)/gs;
const keyMaterial = /[a-z\d+/%]{100,}=*/gi;
/** V8's `JSON.parse` errors quote the input, which may contain secrets. */
const notJson = " is not valid JSON";
const quotation = /(?<=^|, |: )(?:\.\.\.)?"(?!undefined"|\[object Object\]"|: ).*/s;
const unexpected = /(Unexpected \w+ ')([^'\n]{2,})'/g;
/** A line of source code, as in the code frame of a compiler error. */
const sourceLine = /^ *\d+ *(?:[|│]|: ).*$/gm;
/**
 * Matches URLs. Web and file URLs are assumed to encode their credentials as the standard requires. In any other URL,
 * credentials may contain unescaped characters, so the match extends to the next whitespace.
 */
const urlInText =
  /(?<![a-z\d+.-])(?:(file|https?|node|wss?):\/\/([^\s/@]*(?:@|%(?:25)*40))?|([a-z\d+.-]+(?::|%(?:25)*3a))(?:\/|%(?:25)*2f){2}(\S*))/gi;
const encodedAt = /%(?:25)*40/;
/** The host name in a DNS error, which contains the credentials if the URL was malformed. */
const unknownHost = /(?<=\b(?:ENOTFOUND|EAI_AGAIN) )\S*(?:@|%(?:25)*40)/g;
/** Redis quotes the arguments of an unknown command, and one of them may be the password. */
const argumentsOfCommand = /(?<=, with args beginning with: )[^\n]*/g;
/** What follows the name of a database's client. If it has a flag such as `-a`, any word may be a password. */
const clientArguments = /(?<=\b(?:\w+-cli|redli|mysql|mariadb|mongo(?:sh)?)(?:\.exe)?\s).*/s;
const wordStart = "(?<![\\w.-])";
const word = "[\\w.-]*(?:pass(?:word|wd|phrase)?|secret|pwd|pw|credentials?|authorization|api[_-]?key)";
const secretName = `${wordStart}(?:${word}|[\\w.-]*(?:token|key|auth|pfx))\\\\*["'\`]?`;
const harmless = "(?!…|(?:yes|no|true|false|null|undefined|string|number)\\b)";
/** A secret's value, optionally preceded by an HTTP authentication scheme such as `Bearer`. */
const value = `${harmless}(?:(?:basic|bearer|digest|negotiate) +)?[^\\s"'\`,;)}\\]]+`;
const secretAfterLabel = new RegExp(`(${wordStart}(?:${word}:|--${word}|bearer(?= +\\S*\\d)) +)${value}`, "gi");
const secretAssignment = new RegExp(`(${secretName} *(?:=|%3D) *)${value.replace(";", ";&")}`, "gi");
/** A quoted secret. It ends at the next matching quote that is escaped with the same number of backslashes. */
const quotedSecret = new RegExp(`(${secretName} *[:=] *(\\\\*)(["'\`]))(?!…|\\2\\3).+?(?=(?<!\\\\)\\2\\3|$)`, "gis");

/**
 * Masks anything that resembles a credential in free text, such as an error message. The quoted key `lock` is left
 * intact.
 */
export function maskedText(text: string, lock?: string): string {
  const [quotedKey, at] = [`"${lock}"`, lock === undefined ? -1 : text.indexOf(`"${lock}"`)];
  if (at >= 0) return maskedText(text.slice(0, at)) + quotedKey + maskedText(text.slice(at + quotedKey.length));
  return truncate(text).split(example).map(maskedProse).join("");
}

/**
 * Truncates a long string at a word boundary, because the patterns would not recognize a secret that is cut in half.
 */
function truncate(text: string): string {
  return text.length <= maxScannedLength ? text : text.slice(0, text.lastIndexOf(" ", maxScannedLength) + 1) + hidden;
}

function maskedProse(text: string): string {
  if (example.test(text)) return text;
  return withoutJson(withoutTickets(text))
    .replace(pem, hidden)
    .replace(keyMaterial, (found) => (/\d/.test(found) && /[A-Z]/.test(found) && /[a-z]/.test(found) ? hidden : found))
    .replace(unexpected, (_, before: string, word: string) => `${before}${maskedName(word)}'`)
    .replace(sourceLine, hidden)
    .replace(argumentsOfCommand, hidden)
    .replace(unknownHost, `${hidden}@`)
    .replace(urlInText, (url: string, web?: string, user?: string, scheme?: string, rest = "") => {
      if (scheme !== undefined) return `${scheme}//${maskedUrl(rest)}`;
      return user === undefined ? url : `${web ?? ""}://${hidden}@`;
    })
    .replace(quotedSecret, `$1${hidden}`)
    .replace(secretAssignment, `$1${hidden}`)
    .replace(secretAfterLabel, `$1${hidden}`);
}

/** Hides the id of each ticket, because a ticket gives access to its lock. */
export function withoutTickets(text: string): string {
  return text.replace(ticketId, `$1${hidden}`);
}

export function withoutClientArguments(text: string): string {
  return text.replace(clientArguments, (found) => (/(?:^|\s)-/.test(found) ? hidden : found));
}

function withoutJson(text: string): string {
  const end = text.lastIndexOf(notJson);
  const head = text.slice(0, Math.max(0, end));
  return /"(?:\.\.\.)?$/.test(head) ? head.replace(quotation, `"${hidden}"`) + text.slice(end) : text;
}

/**
 * True if any name in the field's path marks its value as secret. A nested `key`, as in `tls.key`, is a secret, but a
 * top-level `key` is a lock's key.
 */
export function isSecret(path: string): boolean {
  const inside = withoutCustomNames(path);
  return inside.split(/[.[\]]+/).some((name) => secret.test(name) || (name === "key" && inside !== name));
}

/**
 * Strips backend names and route patterns from a path. Users choose those, so they may resemble the name of a secret.
 */
function withoutCustomNames(path: string): string {
  return path.replace(/^(?:backends\.[\w-]+|routes\b.+)/s, "");
}

/**
 * Masks the credentials in a field's value. A URL, even a malformed one, keeps only its scheme, hosts, path and
 * parameter names. @internal
 */
export function maskedValue(value: string, path: string, lock = ""): string {
  if (isSecret(path)) return hidden;
  if (lockFields.test(withoutCustomNames(path)) || (lock !== "" && lock.endsWith(value))) return withoutTickets(value);
  if (/^\s*[[{]/.test(value)) return hidden;
  const shortened = withoutClientArguments(value);
  if (shortened !== value) return maskedValue(shortened, path);
  const [, scheme = "", slashes = "", rest = ""] = /^([a-z][a-z\d+.-]+:)?(\/*)(.*)$/is.exec(value) ?? [];
  const isPath = (scheme === "" && slashes.length === 1) || /^(?:\.{1,2}[\\/]|[a-z]:[\\/])/i.test(value);
  const isUrl = scheme !== "" || slashes.length > 1 || /[:?]|%(?:25)*(?:3a|40)/i.test(rest);
  if (isPath || !isUrl || rest === ":memory:") return maskedText(value);
  // What follows the scheme is neither a path nor an authority, so all of it may be a password.
  if (scheme !== "" && slashes === "" && /^(?!\d{0,5}$)[^@:./\\?#][^@:]*$/.test(rest)) return scheme + hidden;
  return maskedText(scheme + slashes + maskedUrl(rest));
}

/**
 * Masks the name of an unknown field unless it is a plain identifier: it could be the tail of a password that contains
 * `&`.
 */
export function maskedName(name: string): string {
  return /^[a-z_$][a-z_$.-]{0,40}$/i.test(name) ? name : hidden;
}

/**
 * Masks the part of a URL after the scheme. Hides the query's values and the credentials, even if the `@host` after the
 * credentials is missing.
 */
function maskedUrl(rest: string): string {
  const [, address = "", query = ""] = /^([^?#]*)(.*)$/s.exec(rest) ?? [];
  // The password may contain a `?` or `#` and extend to this `@`, so that even the hosts are part of it.
  if (query.includes("@")) return hidden;
  const at = address.lastIndexOf("@");
  const [, hosts = "", path = ""] = /^([^/]*)(.*)$/s.exec(address.slice(at + 1)) ?? [];
  const user = at < 0 ? "" : `${hidden}@`;
  // The colon and the @ around a password may have been percent-encoded along with it.
  if (encodedAt.test(hosts + path)) return user + hidden;
  const passwordIndex = indexOfOrphanedPassword(hosts);
  // The password contains a `?`, so what seemed to be the query is the rest of the password.
  if (passwordIndex >= 0) return user + hosts.slice(0, passwordIndex) + hidden;
  return user + hosts + path + query.replace(/([?&#;])([^=&#;]*)(=?)[^&#;]*/g, maskedParameter);
}

/**
 * Returns the index of a password that is not followed by `@host`, or -1. Anything after a colon that is not a port of
 * up to five digits is assumed to be a password.
 */
function indexOfOrphanedPassword(hosts: string): number {
  const plain = hosts.replace(/\[(?:[\da-f:.]+|:port)\]/gi, (found) => "_".repeat(found.length));
  return plain.search(/(?<=:|%(?:25)*3[aA])(?!\d{1,5}(?:,|[:;.)\]}"'`]*$)|$)/);
}

function maskedParameter(_: string, before: string, name: string, equals: string): string {
  if (name === "" && equals === "") return before;
  return equals === "" ? before + hidden : `${before}${maskedName(name)}=${hidden}`;
}
