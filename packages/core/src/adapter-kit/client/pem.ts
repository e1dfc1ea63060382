import { X509Certificate } from "node:crypto";
import { LockConfigError } from "../../errors/config-error.js";

const certificate = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----/;
const kinds: Readonly<Record<"ca" | "cert" | "key", readonly [begin: RegExp, what: string]>> = {
  ca: [certificate, "certificates"],
  cert: [certificate, "a certificate"],
  key: [/-----BEGIN (?:[A-Z]+ )*PRIVATE KEY-----/, "a private key"],
};

/**
 * Throws `LockConfigError` unless `content` is PEM data of the given kind. Without this check, Node would accept any
 * string as `ca` and then trust no certificate at all.
 *
 * `file` is the file that the content was read from. If it is omitted, the error points out that a file name is not
 * accepted in place of the content.
 */
export function checkPem(kind: "ca" | "cert" | "key", content: unknown, field: string, file?: string): void {
  const [begin, what] = kinds[kind];
  const text = textOf(content);
  const lacksLineBreaks = begin.test(text) && !/-----BEGIN [^-]+-----\s*\n/.test(text);
  if (begin.test(text) && !lacksLineBreaks && (kind !== "ca" || isReadable(text))) return;
  let advice = file === undefined ? "Pass the contents of the file, not its name." : `Check the file ${file}.`;
  if (lacksLineBreaks) advice = "Its line breaks are missing or written as \\n. Replace them with real line breaks.";
  const message = `${field} does not contain ${what} in PEM format. ${advice}`;
  throw new LockConfigError({ field, value: "…", accepted: `${what} in PEM format`, message });
}

function textOf(content: unknown): string {
  if (typeof content === "string") return content;
  if (content instanceof Uint8Array) return Buffer.from(content).toString("latin1");
  const { pem }: { readonly pem?: unknown } = Object(content);
  return pem === undefined ? "" : textOf(pem);
}

function isReadable(text: string): boolean {
  try {
    return new X509Certificate(text).subject !== undefined;
  } catch {
    return false;
  }
}
