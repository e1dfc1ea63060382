import type { ConnectionOptions } from "node:tls";
import { LockConfigError } from "@dlock/core";
import { checkFields } from "@dlock/core/adapter";
import { currentTls, withSecureContext, tlsFields } from "@dlock/core/tls";
import type { ServerConfig } from "../../contract/driver/server-driver.js";

/**
 * mysql2's `ssl` option: the `node:tls` options plus `verifyIdentity`, which requires the certificate to match the
 * host.
 */
export type MysqlSsl = ConnectionOptions & { readonly verifyIdentity?: boolean | undefined };

const accepted =
  "an object in JSON, percent-encoded ({} verifies the server), or the name of a mysql2 SSL profile. Omit ssl to connect without TLS";

/**
 * Sends the password unhashed if the server requests it. Cloud services need this to validate authentication tokens.
 * The driver does not do it by default.
 */
const clearPassword = {
  authPlugins: {
    mysql_clear_password:
      ({ connection }: { readonly connection: { readonly config: { readonly password?: string } } }) =>
      () =>
        Buffer.from(`${connection.config.password ?? ""}\0`),
  },
};

/**
 * Validates the URL and returns a function that builds the `mysql2` settings for each new connection. Throws
 * `LockConfigError`.
 */
export function mysqlSettings({ url, tls, password }: ServerConfig): () => Promise<object> {
  const [address = "", query = ""] = url.split("?");
  const parameters = new URLSearchParams(query);
  const urlTls = parseTlsParameters(Object.fromEntries(parameters));
  const retrieval = parseKeyRetrieval(parameters.get("allowPublicKeyRetrieval"));
  for (const name of [...tlsParameters, "allowPublicKeyRetrieval"]) parameters.delete(name);
  const uri = `${address}${parameters.size > 0 ? `?${parameters.toString()}` : ""}`.replace(/^mariadb:/i, "mysql:");
  const effectiveTls = tls ?? urlTls;
  const isVerified =
    typeof effectiveTls === "string" ||
    (effectiveTls !== undefined &&
      (effectiveTls as MysqlSsl).rejectUnauthorized !== false &&
      (effectiveTls as MysqlSsl).verifyIdentity !== false);
  // Build a new object each time, because the driver mutates it.
  return async () => ({
    uri,
    ...(password === undefined ? {} : { password: await password() }),
    ...(isVerified ? clearPassword : {}),
    ...retrieval,
    ...(effectiveTls === undefined
      ? {}
      : { ssl: typeof effectiveTls === "string" ? effectiveTls : { ...(await currentTls(effectiveTls)) } }),
  });
}

/**
 * Parses `allowPublicKeyRetrieval`. Any value but `true` throws `LockConfigError`, because older drivers would request
 * the key anyway.
 */
function parseKeyRetrieval(value: string | null): object {
  if (value === null) return {};
  if (value === "true") return { allowPublicKeyRetrieval: true };
  throw new LockConfigError("allowPublicKeyRetrieval", value, "true, or the URL without it");
}

/** Returns the error for two URL parameters that cannot be combined. */
export function conflictError(parameter: string, other: string | undefined): LockConfigError {
  const message = `The URL sets both ${other} and ${parameter}. Remove one of the two.`;
  return new LockConfigError({ field: parameter, value: `beside ${other}`, accepted: "one of the two", message });
}

const tlsParameters = ["ssl", "ssl-mode", "sslaccept"] as const;
/** Maps the TLS modes in other tools' URLs to whether they enable TLS. In dlock, all of them also verify the server. */
const modes: Readonly<Record<string, boolean>> = {
  DISABLED: false,
  REQUIRED: true,
  VERIFY_CA: true,
  VERIFY_IDENTITY: true,
  strict: true,
};
const postgresModes: Readonly<Record<string, string>> = {
  DISABLE: "DISABLED",
  REQUIRE: "REQUIRED",
  VERIFY_FULL: "VERIFY_IDENTITY",
};

/**
 * Normalizes the TLS mode in `query`, in place, to MySQL's own `ssl-mode`. Other tools spell it differently or use
 * PostgreSQL's values. Throws `LockConfigError` if the mode is set twice.
 */
export function normalizeSslMode(query: Record<string, string>): Record<string, string> {
  const [name, other] = Object.keys(query).filter((key) => /^ssl[-_]?mode$/i.test(key));
  if (other !== undefined) throw conflictError(other, name);
  if (name === undefined) return query;
  const mode = query[name]?.toUpperCase().replace("-", "_") ?? "";
  delete query[name];
  query["ssl-mode"] = postgresModes[mode] ?? mode;
  return query;
}

/**
 * Returns the query's TLS settings, or `undefined` if it does not enable TLS. Throws `LockConfigError` if two
 * parameters configure TLS, or if a value could silently result in an unencrypted connection.
 */
export function parseTlsParameters(query: Readonly<Record<string, string>>): MysqlSsl | string | undefined {
  const present = tlsParameters.filter((name) => query[name] !== undefined);
  const [name, other] = present;
  if (other !== undefined) throw conflictError(other, name);
  const value = name && query[name];
  if (name === undefined || value === undefined) return undefined;
  if (name === "ssl") return parseSsl(value === "true" ? "{}" : value);
  const validModes = Object.keys(modes).filter((mode) => (mode === "strict") === (name === "sslaccept"));
  if (!validModes.includes(value)) {
    throw new LockConfigError(
      name,
      value,
      `${validModes.join(", ")}; or ssl={"rejectUnauthorized":false}, percent-encoded`,
    );
  }
  return modes[value] ? parseSsl("{}") : undefined;
}

/** Parses the value of `ssl=`. Throws `LockConfigError` if it could silently result in an unencrypted connection. */
function parseSsl(text: string): MysqlSsl | string {
  const parsed = parseJson(text);
  if (parsed === undefined) {
    // Treat it as the name of a mysql2 SSL profile, unless it looks like a TLS mode.
    if (/^(?!require|verify|prefer|disable)[a-z][\w .-]*$/i.test(text)) return text;
    throw new LockConfigError("ssl", text, accepted);
  }
  if (typeof parsed !== "object" || parsed === null || Array.isArray(parsed)) {
    throw new LockConfigError("ssl", text, accepted);
  }
  checkFields("ssl", parsed, [...tlsFields, "verifyIdentity"]);
  for (const name of ["rejectUnauthorized", "verifyIdentity"]) {
    if (name in parsed && typeof parsed[name as keyof typeof parsed] !== "boolean") {
      throw new LockConfigError(`ssl.${name}`, typeof parsed[name as keyof typeof parsed], "true or false");
    }
  }
  return withSecureContext("ssl", parsed);
}

/** Parses JSON, and returns `undefined` if it is invalid. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Converts mysql2's `ssl` option to `node:tls` options. `checksHost` is the default for `verifyIdentity`. */
export function connectionOptions({ verifyIdentity, ...ssl }: MysqlSsl, checksHost: boolean): ConnectionOptions {
  return (verifyIdentity ?? checksHost) ? ssl : { ...ssl, checkServerIdentity: () => undefined };
}
