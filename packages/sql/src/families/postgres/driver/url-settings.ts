import { readFile } from "node:fs/promises";
import type { ConnectionOptions } from "node:tls";
import { LockConfigError } from "@dlock/core";
import { checkOneOf, checkText, readRenewable, parseDuration } from "@dlock/core/adapter";
import { checkPem, currentTls, withSecureContext } from "@dlock/core/tls";
import type { ServerConfig } from "../../contract/driver/server-driver.js";

const modes = ["disable", "require", "verify-ca", "verify-full", "no-verify"] as const;
const files = { sslrootcert: "ca", sslcert: "cert", sslkey: "key" } as const;
const negotiations = ["postgres", "direct"] as const;
const bindings = ["require", "prefer", "disable"] as const;
const maxConnectTimeoutMs = 999_999_000;

type Parameter = "ssl" | "sslmode" | "sslnegotiation" | "channel_binding" | "connect_timeout" | keyof typeof files;

/**
 * Validates the URL and returns a function that builds the `pg` settings for each new connection. dlock, not the
 * driver, decides whether to use TLS, and environment variables apply only if the URL leaves that open. Throws
 * `LockConfigError`.
 */
export function postgresSettings({ url, tls, password }: ServerConfig): () => Promise<object> {
  const [address = "", query = ""] = url.split("?");
  const parameters = new URLSearchParams(query);
  const read = (name: Parameter) => {
    const value = parameters.get(name) ?? undefined;
    parameters.delete(name);
    return value === undefined ? undefined : checkText(name, value);
  };
  const loadTls = tlsOfQuery(read, tls);
  const negotiation = negotiationOf(read("sslnegotiation"), loadTls !== undefined);
  const binding = bindingOf(read("channel_binding"), loadTls !== undefined);
  const connectionTimeoutMillis = timeoutOf(read("connect_timeout"));
  return async () => {
    const login = password === undefined ? address : withPassword(address, await password());
    const connectionString = parameters.size > 0 ? `${login}?${parameters.toString()}` : login;
    const ssl = (await loadTls?.()) ?? false;
    const directTls = negotiation === "direct";
    return { connectionString, ssl, sslnegotiation: negotiation, directTls, connectionTimeoutMillis, ...binding };
  };
}

/**
 * Inserts the password into the URL's userinfo. The driver prefers the URL's password, even an empty one, to a separate
 * `password` setting.
 */
function withPassword(address: string, password: string): string {
  const login = /\/\/(?:([^:/]*)(?::[^/]*)?@)?/;
  return address.replace(login, (_, user: string = "") => `//${user}:${encodeURIComponent(password)}@`);
}

/** Returns a function that builds the TLS options for each new connection, or `undefined` if TLS is off. */
function tlsOfQuery(
  read: (name: Parameter) => string | undefined,
  tls: object | undefined,
): (() => Promise<ConnectionOptions>) | undefined {
  const mode = modeOf(read("sslmode"), read("ssl"));
  const fileParameters = Object.keys(files).flatMap((name) => {
    const path = read(name as keyof typeof files);
    return path === undefined ? [] : ([[name as keyof typeof files, path]] as const);
  });
  if (tls !== undefined) return () => currentTls(tls);
  const [name] = fileParameters[0] ?? [];
  // As in libpq, `sslrootcert=system` selects the default certificate authorities instead of a file.
  const paths = fileParameters.filter((entry) => entry.join() !== "sslrootcert,system");
  if (mode !== undefined) checkMode("sslmode", mode);
  if (name !== undefined && (mode === "disable" || (mode === "no-verify" && name === "sslrootcert"))) {
    throw new LockConfigError("sslmode", mode, `verify-full with ${name}, or the URL without ${name}`);
  }
  const hasCert = paths.some(([parameter]) => parameter === "sslcert");
  const hasKey = paths.some(([parameter]) => parameter === "sslkey");
  if (hasCert !== hasKey) {
    const accepted = "both sslcert and sslkey, or neither";
    const message = hasCert
      ? `The URL sets sslcert without sslkey. Set ${accepted}. If the file is the server's certificate authority, as in Prisma's URLs, pass it as sslrootcert.`
      : `The URL sets sslkey without sslcert. Set ${accepted}.`;
    throw new LockConfigError({ field: name ?? "sslcert", value: "alone", accepted, message });
  }
  const effectiveMode = mode ?? (name === undefined ? modeOfEnvironment() : "verify-full");
  if (effectiveMode === undefined || effectiveMode === "disable") return undefined;
  const verify = effectiveMode === "no-verify" ? { rejectUnauthorized: false } : {};
  // Reread the files for each connection, because certificates can be renewed while the process runs.
  return () =>
    readRenewable(paths, async () => {
      const found: Record<string, string> = {};
      // Read them sequentially, so that the error always names the first of several missing files.
      for (const path of paths) {
        const [kind, content] = await loadPem(path);
        found[kind] = content;
      }
      return withSecureContext(name ?? "sslmode", { ...verify, ...found }, paths.map(([, path]) => path).join(", "));
    });
}

/** Combines `sslmode` and the boolean `ssl` parameter into one mode. */
function modeOf(mode: string | undefined, ssl: string | undefined): string | undefined {
  if (ssl === undefined) return mode;
  checkOneOf("ssl", ssl, ["true", "false"]);
  const hasTls = ssl === "true";
  if (mode === undefined) return hasTls ? "verify-full" : "disable";
  if (hasTls === (mode !== "disable")) return mode;
  throw new LockConfigError("ssl", ssl, `the same as sslmode=${mode}, or one of the two`);
}

/**
 * Returns the settings for `channel_binding`, which ties the login to the server's certificate so that a man in the
 * middle cannot relay it.
 */
function bindingOf(value: string | undefined, hasTls: boolean): object {
  if (value === undefined) return {};
  checkOneOf<string>("channel_binding", value, bindings);
  if (value === "require" && !hasTls) {
    throw new LockConfigError("channel_binding", value, "a TLS connection for this setting. Add sslmode=verify-full");
  }
  return { enableChannelBinding: value !== "disable" && hasTls, mustBind: value === "require" };
}

/** Converts `connect_timeout` to milliseconds. 0 leaves only dlock's own timeouts, which are usually shorter anyway. */
function timeoutOf(text: string | undefined): number {
  if (text === undefined) return 0;
  const ms = /^\d+$/.test(text.trim()) ? Number(text) * 1_000 : parseDuration(text);
  if (ms !== undefined && ms <= maxConnectTimeoutMs) return ms;
  const accepted = 'a whole number of seconds, or a duration such as "10s", up to 11 days';
  throw new LockConfigError("connect_timeout", text, accepted);
}

function checkMode(field: string, mode: string): string {
  if (mode === "prefer" || mode === "allow") {
    throw new LockConfigError(
      field,
      mode,
      "verify-full, require or no-verify: this mode can fall back to an unencrypted connection",
    );
  }
  return checkOneOf<string>(field, mode, modes);
}

function modeOfEnvironment(): string | undefined {
  const mode = process.env["PGSSLMODE"];
  return mode === undefined || mode === "" ? undefined : checkMode("PGSSLMODE", mode);
}

function negotiationOf(parameter: string | undefined, hasTls: boolean): string {
  const [field, value] =
    parameter === undefined ? ["PGSSLNEGOTIATION", process.env["PGSSLNEGOTIATION"]] : ["sslnegotiation", parameter];
  if (value === undefined || value === "" || (parameter === undefined && !hasTls)) return "postgres";
  const negotiation = checkOneOf<string>(field, value, negotiations);
  if (negotiation === "direct" && !hasTls) {
    throw new LockConfigError(field, value, "a TLS connection for this setting. Add sslmode=verify-full");
  }
  return negotiation;
}

async function loadPem([name, path]: readonly [keyof typeof files, string]): Promise<readonly [string, string]> {
  let content: string;
  try {
    content = await readFile(path, "utf8");
  } catch (error) {
    // Running out of file descriptors is temporary, so it is not a configuration error.
    if (["EMFILE", "ENFILE", "EAGAIN"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    throw new LockConfigError({
      field: name,
      value: path,
      accepted: `a file that can be read: ${(error as Error).message}`,
      cause: error,
    });
  }
  checkPem(files[name], content, name, path);
  return [files[name], content];
}
