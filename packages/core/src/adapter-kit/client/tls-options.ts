import { type ConnectionOptions, createSecureContext } from "node:tls";
import { checkFields } from "../../contract/check.js";
import { LockConfigError } from "../../errors/config-error.js";
import { checkPem } from "./pem.js";
import { readRenewable, secretOf } from "./secret.js";

/**
 * The `node:tls` options that control how to connect, excluding those that choose the server. With no options, the
 * server's certificate is verified as a browser would verify it.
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
 * The options that may be functions. They are called before each connection attempt, so that certificates can be
 * rotated without a restart.
 */
const rotatableFields = ["ca", "cert", "key", "passphrase", "crl"] as const;

/**
 * Calls the options that are functions, and resolves with the options' current values. Rejects like `readRenewable`,
 * because the key and the certificate may briefly not match during a rotation.
 */
export async function currentTls<Options extends ConnectionOptions>(tls: Options): Promise<Options> {
  const names = rotatableFields.filter((name) => hasFunction(tls[name]));
  if (names.length === 0) return tls;
  const read = async (name: (typeof rotatableFields)[number]) => {
    const all: readonly unknown[] = [tls[name]].flat();
    const texts = await Promise.all(all.map((item) => secretOf(`tls.${name}`, () => resolveValue(item))()));
    return [name, texts.length > 1 ? texts : texts[0]] as const;
  };
  return readRenewable(tls, async () =>
    withSecureContext("tls", { ...tls, ...Object.fromEntries(await Promise.all(names.map(read))) }),
  );
}

/** True for a function, or an array that contains one. */
function hasFunction(value: unknown): boolean {
  return [value].flat().some((item) => typeof item === "function");
}

/**
 * Resolves with the value, or with its result if it is a function. Buffers are converted to strings, because users
 * often call `readFile` without an encoding.
 */
async function resolveValue(value: unknown): Promise<unknown> {
  const result = typeof value === "function" ? await (value as () => unknown)() : value;
  return result instanceof Uint8Array ? Buffer.from(result).toString() : result;
}

/**
 * Validates an entry's `tls` option, including its keys and certificates. Throws a `LockConfigError` that never reveals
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
  // Drop `undefined` and `null` values: they would override Node's defaults, and could turn off server verification.
  const options: Tls = Object.fromEntries(
    Object.entries(tls).filter(([, value]) => value !== undefined && value !== null),
  );
  const { rejectUnauthorized = true, servername = "", checkServerIdentity = () => undefined } = options;
  if (typeof rejectUnauthorized !== "boolean") {
    throw new LockConfigError("tls.rejectUnauthorized", typeof rejectUnauthorized, "true or false");
  }
  if (typeof servername !== "string") throw new LockConfigError("tls.servername", typeof servername, "a host name");
  if (typeof checkServerIdentity !== "function") {
    throw new LockConfigError("tls.checkServerIdentity", typeof checkServerIdentity, "a function");
  }
  if (typeof options.pfx === "function") {
    throw new LockConfigError("tls.pfx", "function", "bytes; cert and key may be functions");
  }
  return rotatableFields.some((name) => hasFunction(options[name])) ? options : withSecureContext("tls", options);
}

/**
 * Combines the URL's `?tls=` parameter with the entry's `tls` option. `isSchemeSecure` is true if the URL's scheme
 * requires TLS. Returns `undefined` for a plaintext connection. Throws `LockConfigError`.
 */
export function requestedTls(
  url: unknown,
  tlsParameter: string | undefined,
  tls: unknown,
  isSchemeSecure = false,
): Tls | undefined {
  const isRequired = isSchemeSecure || tls !== undefined;
  if (tlsParameter !== undefined && tlsParameter !== "true" && tlsParameter !== "false") {
    throw new LockConfigError("url", url, "tls=true or tls=false in its query");
  }
  if (tlsParameter === "false" && isRequired) {
    throw new LockConfigError("url", url, "no tls=false, because the scheme or the tls option requires TLS");
  }
  return isRequired || tlsParameter === "true" ? checkTls(tls === undefined ? {} : tls) : undefined;
}

/**
 * Loads the keys and certificates into a secure context, so that invalid options throw `LockConfigError` before
 * anything is sent. `files` names the files that they were read from, for the error message.
 */
export function withSecureContext<Options extends ConnectionOptions>(
  field: string,
  options: Options,
  files = "",
): Options {
  for (const kind of ["ca", "cert", "key"] as const) {
    if (options[kind] === undefined) continue;
    const items: readonly unknown[] = [options[kind]].flat();
    for (const item of items.length === 0 ? [""] : items) checkPem(kind, item, `${field}.${kind}`);
  }
  try {
    return { ...options, secureContext: options.secureContext ?? createSecureContext(options) };
  } catch (error) {
    const { reason, message }: { readonly reason?: string; readonly message: string } = error as Error;
    // Cut off the value that Node quotes after "Received", because it may be a secret.
    const [summary] = message.split(" Received ");
    const problem = files === "" ? (reason ?? summary) : `${reason ?? summary} (${files})`;
    const accepted = `certificates, keys and options that node:tls accepts; it reported: ${problem}`;
    // Keep only OpenSSL errors as the cause. They never quote a secret, but Node's own errors may.
    const cause = reason === undefined ? undefined : error;
    const text = `Cannot use the ${field} options, because node:tls reported: ${problem}. Check the certificates and keys.`;
    throw new LockConfigError({ field, value: "these options", accepted, cause, message: text });
  }
}
