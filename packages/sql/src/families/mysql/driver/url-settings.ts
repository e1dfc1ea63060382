import type { ConnectionOptions } from "node:tls";
import { LockConfigError } from "@dlock/core";
import { checkFields } from "@dlock/core/adapter";
import { currentTls, withSecureContext, tlsFields } from "@dlock/core/tls";
import type { NamedServer } from "../../contract/driver/named-server.js";

/** The option `ssl` of mysql2: options of `node:tls`, and `verifyIdentity`: the certificate has to be for the host. */
export type MysqlSsl = ConnectionOptions & { readonly verifyIdentity?: boolean | undefined };

const accepted =
  "an object in JSON, percent-encoded, {} verifies the server, or the name of a profile of mysql2; leave ssl out to connect in clear";

/**
 * Sends the password as it is, where a server asks for that: for the tokens of cloud services, which it cannot compare in another way. The driver does so
 * only where it is told to.
 */
const clearPassword = {
  authPlugins: {
    mysql_clear_password:
      ({ connection }: { readonly connection: { readonly config: { readonly password?: string } } }) =>
      () =>
        Buffer.from(`${connection.config.password ?? ""}\0`),
  },
};

/** Checks the URL, and returns a function that resolves with the settings of `mysql2` for the next connection. Throws `LockConfigError`. */
export function mysqlSettings({ url, tls, password }: NamedServer): () => Promise<object> {
  const [address = "", query = ""] = url.split("?");
  const parameters = new URLSearchParams(query);
  const said = tlsOf(Object.fromEntries(parameters));
  const retrieval = retrievalOf(parameters.get("allowPublicKeyRetrieval"));
  for (const name of [...tlsParameters, "allowPublicKeyRetrieval"]) parameters.delete(name);
  const uri = `${address}${parameters.size > 0 ? `?${parameters.toString()}` : ""}`.replace(/^mariadb:/i, "mysql:");
  const wanted = tls ?? said;
  const isProven =
    typeof wanted === "string" ||
    (wanted !== undefined &&
      (wanted as MysqlSsl).rejectUnauthorized !== false &&
      (wanted as MysqlSsl).verifyIdentity !== false);
  // A copy each: the driver writes to it.
  return async () => ({
    uri,
    ...(password === undefined ? {} : { password: await password() }),
    ...(isProven ? clearPassword : {}),
    ...retrieval,
    ...(wanted === undefined ? {} : { ssl: typeof wanted === "string" ? wanted : { ...(await currentTls(wanted)) } }),
  });
}

/** Returns the setting for `allowPublicKeyRetrieval`. Throws `LockConfigError` for anything but `true`: older drivers ask for the key in any case. */
function retrievalOf(said: string | null): object {
  if (said === null) return {};
  if (said === "true") return { allowPublicKeyRetrieval: true };
  throw new LockConfigError("allowPublicKeyRetrieval", said, "true, or the URL without it");
}

const tlsParameters = ["ssl", "ssl-mode", "sslaccept"] as const;
/** Modes of TLS in URLs that other tools print. Each one that asks for TLS verifies the server here. */
const modes: Readonly<Record<string, boolean>> = {
  DISABLED: false,
  REQUIRED: true,
  VERIFY_CA: true,
  VERIFY_IDENTITY: true,
  strict: true,
};
const ofPostgres: Readonly<Record<string, string>> = {
  DISABLE: "DISABLED",
  REQUIRE: "REQUIRED",
  VERIFY_FULL: "VERIFY_IDENTITY",
};

/**
 * Rewrites the mode of TLS in a query as MySQL itself has it: other tools write it in their own way, or in that of PostgreSQL. Throws
 * `LockConfigError` for two modes.
 */
export function standardMode(query: Record<string, string>): Record<string, string> {
  const [name, other] = Object.keys(query).filter((each) => /^ssl[-_]?mode$/i.test(each));
  if (other !== undefined) throw new LockConfigError(other, `beside ${name}`, "one of the two");
  if (name === undefined) return query;
  const mode = query[name]?.toUpperCase().replace("-", "_") ?? "";
  delete query[name];
  query["ssl-mode"] = ofPostgres[mode] ?? mode;
  return query;
}

/**
 * Returns the TLS that a query asks for; `undefined`: none. Throws `LockConfigError` for two parameters, and for a value that could mean
 * that there is no TLS.
 */
export function tlsOf(query: Readonly<Record<string, string>>): MysqlSsl | string | undefined {
  const given = tlsParameters.filter((name) => query[name] !== undefined);
  const [name, other] = given;
  if (other !== undefined) throw new LockConfigError(other, `beside ${name}`, "one of the two");
  const said = name && query[name];
  if (name === undefined || said === undefined) return undefined;
  if (name === "ssl") return sslOf(said === "true" ? "{}" : said);
  const fitting = Object.keys(modes).filter((mode) => (mode === "strict") === (name === "sslaccept"));
  if (!fitting.includes(said)) {
    throw new LockConfigError(
      name,
      said,
      `${fitting.join(", ")}; or ssl={"rejectUnauthorized":false}, percent-encoded`,
    );
  }
  return modes[said] ? sslOf("{}") : undefined;
}

/** Returns the value of `ssl=`, checked. Throws `LockConfigError` for one that could mean that there is no TLS. */
function sslOf(text: string): MysqlSsl | string {
  const parsed = parse(text);
  if (parsed === undefined) {
    // The name of a profile, and not of a mode.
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

/** Returns the value of a text in JSON; `undefined` if it is none. */
function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns the options of `node:tls` for those of mysql2. `checksHost`: the default of `verifyIdentity`. */
export function connectionOptions({ verifyIdentity, ...ssl }: MysqlSsl, checksHost: boolean): ConnectionOptions {
  return (verifyIdentity ?? checksHost) ? ssl : { ...ssl, checkServerIdentity: () => undefined };
}
