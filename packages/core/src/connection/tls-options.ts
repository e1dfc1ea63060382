import { type ConnectionOptions, createSecureContext } from "node:tls";
import { checkFields } from "../contract/check.js";
import { LockConfigError } from "../errors/errors.js";
import { checkPem } from "./pem.js";
import { readRenewable, secretOf } from "./secret.js";

/**
 * The options of `node:tls` that say how to connect, not to which server. Without any, the certificate is verified as
 * browsers do it.
 */
export type Tls = Pick<ConnectionOptions, (typeof tlsFields)[number]>;

/** The names of the options in `Tls`. */
export const tlsFields = [
  "ca",
  "cert",
  "key",
  "passphrase",
  "pfx",
  "crl",
  "rejectUnauthorized",
  "servername",
  "checkServerIdentity",
  "minVersion",
  "maxVersion",
  "ciphers",
  "ecdhCurve",
  "sigalgs",
  "secureOptions",
  "minDHSize",
  "allowPartialTrustChain",
  "secureContext",
] as const;

/**
 * The options that may be functions. Those are called before each connect, because certificates are renewed while a
 * process runs.
 */
const readable = ["ca", "cert", "key", "passphrase", "crl"] as const;

/**
 * Calls the options that are functions, and resolves with their present values. Rejects as `readRenewable` does: for a
 * moment, key and certificate may not belong together.
 */
export async function currentTls<Options extends ConnectionOptions>(tls: Options): Promise<Options> {
  const names = readable.filter((name) => isReadAnew(tls[name]));
  if (names.length === 0) return tls;
  const read = async (name: (typeof readable)[number]) => {
    const all: readonly unknown[] = [tls[name]].flat();
    const texts = await Promise.all(all.map((one) => secretOf(`tls.${name}`, () => presentText(one))()));
    return [name, texts.length > 1 ? texts : texts[0]] as const;
  };
  return readRenewable(tls, async () =>
    withSecureContext("tls", { ...tls, ...Object.fromEntries(await Promise.all(names.map(read))) }),
  );
}

/** True for a function, and for a list with one in it. */
function isReadAnew(value: unknown): boolean {
  return [value].flat().some((one) => typeof one === "function");
}

/** Resolves with a text, or with what a function returns. Many users read their files without an encoding. */
async function presentText(value: unknown): Promise<unknown> {
  const said = typeof value === "function" ? await (value as () => unknown)() : value;
  return said instanceof Uint8Array ? Buffer.from(said).toString() : said;
}

/**
 * Checks the option `tls` of an entry, also its keys and certificates. Throws a `LockConfigError` that shows none of
 * them.
 */
export function checkTls(tls: unknown): Tls {
  if (typeof tls !== "object" || tls === null || Array.isArray(tls)) {
    throw new LockConfigError(
      "tls",
      tls === null ? "null" : typeof tls,
      "an object of TLS options; without any, {} verifies the server",
    );
  }
  checkFields("tls", tls, tlsFields);
  // An option that is there and undefined would replace the default, which verifies the server.
  const given: Tls = Object.fromEntries(
    Object.entries(tls).filter(([, value]) => value !== undefined && value !== null),
  );
  const { rejectUnauthorized = true, servername = "", checkServerIdentity = () => undefined } = given;
  if (typeof rejectUnauthorized !== "boolean") {
    throw new LockConfigError("tls.rejectUnauthorized", typeof rejectUnauthorized, "true or false");
  }
  if (typeof servername !== "string") throw new LockConfigError("tls.servername", typeof servername, "a host name");
  if (typeof checkServerIdentity !== "function") {
    throw new LockConfigError("tls.checkServerIdentity", typeof checkServerIdentity, "a function");
  }
  if (typeof given.pfx === "function") {
    throw new LockConfigError("tls.pfx", "function", "bytes; cert and key may be functions");
  }
  return readable.some((name) => isReadAnew(given[name])) ? given : withSecureContext("tls", given);
}

/**
 * Combines `?tls=` of a URL with the option `tls` beside it. Returns `undefined` for a connection without TLS.
 * `already`: the scheme of the URL asks for TLS. Throws `LockConfigError`.
 */
export function requestedTls(url: unknown, said: string | undefined, tls: unknown, already = false): Tls | undefined {
  const asked = already || tls !== undefined;
  if (said !== undefined && said !== "true" && said !== "false") {
    throw new LockConfigError("url", url, "tls=true or tls=false in its query");
  }
  if (said === "false" && asked) {
    throw new LockConfigError("url", url, "no tls=false where its scheme or options beside it ask for TLS");
  }
  return asked || said === "true" ? checkTls(tls === undefined ? {} : tls) : undefined;
}

/**
 * Reads the keys and certificates into a secure context, before anything is sent. Throws `LockConfigError` for options
 * that cannot be used. `files`: the files that they are from, for the error.
 */
export function withSecureContext<Options extends ConnectionOptions>(
  field: string,
  options: Options,
  files = "",
): Options {
  for (const kind of ["ca", "cert", "key"] as const) {
    if (options[kind] === undefined) continue;
    const given: readonly unknown[] = [options[kind]].flat();
    for (const each of given.length === 0 ? [""] : given) checkPem(kind, each, `${field}.${kind}`);
  }
  try {
    return { ...options, secureContext: options.secureContext ?? createSecureContext(options) };
  } catch (error) {
    const { reason, message }: { readonly reason?: string; readonly message: string } = error as Error;
    // Leaves out the value that was received: it may be a secret.
    const [said] = message.split(" Received ");
    const accepted = `certificates, keys and options that node:tls takes; it says: ${reason ?? said}`;
    // An error of OpenSSL quotes no secret; one of Node may.
    const cause = reason === undefined ? undefined : error;
    throw new LockConfigError(
      field,
      "these options",
      files === "" ? accepted : `${accepted} (${files})`,
      undefined,
      cause,
    );
  }
}
