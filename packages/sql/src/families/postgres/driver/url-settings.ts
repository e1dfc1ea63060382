import { readFile } from "node:fs/promises";
import type { ConnectionOptions } from "node:tls";
import { LockConfigError } from "@dlock/core";
import { checkOneOf, checkText, readRenewable } from "@dlock/core/adapter";
import { checkPem, currentTls, withSecureContext } from "@dlock/core/tls";
import type { NamedServer } from "../../contract/driver/named-server.js";

const modes = ["disable", "require", "verify-ca", "verify-full", "no-verify"] as const;
const files = { sslrootcert: "ca", sslcert: "cert", sslkey: "key" } as const;
const negotiations = ["postgres", "direct"] as const;
const bindings = ["require", "prefer", "disable"] as const;
type Parameter = "ssl" | "sslmode" | "sslnegotiation" | "channel_binding" | "connect_timeout" | keyof typeof files;

/**
 * Checks the URL, and returns a function that resolves with the settings of `pg` for the next connection. TLS or not is decided here, and
 * not by the driver; the environment decides only where the URL does not. Throws `LockConfigError`.
 */
export function postgresSettings({ url, tls, password }: NamedServer): () => Promise<object> {
  const [address = "", query = ""] = url.split("?");
  const parameters = new URLSearchParams(query);
  const read = (name: Parameter) => {
    const value = parameters.get(name) ?? undefined;
    parameters.delete(name);
    return value === undefined ? undefined : checkText(name, value);
  };
  const wanted = tlsOfQuery(read, tls);
  const negotiation = negotiationOf(read("sslnegotiation"), wanted !== undefined);
  const binding = bindingOf(read("channel_binding"), wanted !== undefined);
  const connectionTimeoutMillis = timeoutOf(read("connect_timeout"));
  return async () => {
    const login = password === undefined ? address : withPassword(address, await password());
    const connectionString = parameters.size > 0 ? `${login}?${parameters.toString()}` : login;
    const ssl = (await wanted?.()) ?? false;
    const directTls = negotiation === "direct";
    return { connectionString, ssl, sslnegotiation: negotiation, directTls, connectionTimeoutMillis, ...binding };
  };
}

/**
 * Returns the address with the password behind its user. For the driver this place goes before a setting beside the URL even if it is
 * empty, and in early versions before a parameter too.
 */
function withPassword(address: string, password: string): string {
  const login = /\/\/(?:([^:/]*)(?::[^/]*)?@)?/;
  return address.replace(login, (_, user: string = "") => `//${user}:${encodeURIComponent(password)}@`);
}

/** Returns a function that resolves with the TLS options for the next connection; `undefined`: no TLS. */
function tlsOfQuery(
  read: (name: Parameter) => string | undefined,
  tls: object | undefined,
): (() => Promise<ConnectionOptions>) | undefined {
  const mode = modeOf(read("sslmode"), read("ssl"));
  const said = Object.keys(files).flatMap((name) => {
    const path = read(name as keyof typeof files);
    return path === undefined ? [] : ([[name as keyof typeof files, path]] as const);
  });
  if (tls !== undefined) return () => currentTls(tls);
  const [name] = said[0] ?? [];
  // In libpq, "system" stands for the authorities that are known anyway.
  const paths = said.filter((each) => each.join() !== "sslrootcert,system");
  if (mode !== undefined) checkMode("sslmode", mode);
  if (name !== undefined && (mode === "disable" || (mode === "no-verify" && name === "sslrootcert"))) {
    throw new LockConfigError("sslmode", mode, `verify-full with ${name}, or the URL without ${name}`);
  }
  if (paths.some((path) => path[0] === "sslcert") !== paths.some((path) => path[0] === "sslkey")) {
    throw new LockConfigError(name ?? "sslcert", "alone", "both sslcert and sslkey, or neither");
  }
  const inherited = mode ?? (name === undefined ? modeOfEnvironment() : "verify-full");
  if (inherited === undefined || inherited === "disable") return undefined;
  const verify = inherited === "no-verify" ? { rejectUnauthorized: false } : {};
  // Read anew for each connection: certificates are renewed while a process runs.
  return () =>
    readRenewable(paths, async () => {
      const found: Record<string, string> = {};
      // One after the other: if several are missing, the error always names the first.
      for (const path of paths) {
        const [kind, content] = await load(path);
        found[kind] = content;
      }
      return withSecureContext(name ?? "sslmode", { ...verify, ...found }, paths.map(([, path]) => path).join(", "));
    });
}

/** Returns the mode that `sslmode` and `ssl` ask for. `ssl` says only whether there is TLS. */
function modeOf(mode: string | undefined, ssl: string | undefined): string | undefined {
  if (ssl === undefined) return mode;
  checkOneOf("ssl", ssl, ["true", "false"]);
  const hasTls = ssl === "true";
  if (mode === undefined) return hasTls ? "verify-full" : "disable";
  if (hasTls === (mode !== "disable")) return mode;
  throw new LockConfigError("ssl", ssl, `the same as sslmode=${mode}, or one of the two`);
}

/**
 * Returns the settings for `channel_binding`: a log-in that is bound to the certificate of the server cannot be passed on by somebody in
 * between.
 */
function bindingOf(said: string | undefined, hasTls: boolean): object {
  if (said === undefined) return {};
  checkOneOf<string>("channel_binding", said, bindings);
  if (said === "require" && !hasTls) {
    throw new LockConfigError("channel_binding", said, "sslmode=verify-full beside it");
  }
  return { enableChannelBinding: said !== "disable" && hasTls, mustBind: said === "require" };
}

/** Returns the timeout of a connection in ms; 0: only the timeouts of dlock, which are shorter than most. */
function timeoutOf(seconds: string | undefined): number {
  if (seconds === undefined) return 0;
  if (/^\d{1,6}$/.test(seconds)) return Number(seconds) * 1_000;
  throw new LockConfigError("connect_timeout", seconds, "a whole number of seconds");
}

function checkMode(field: string, mode: string): string {
  if (mode === "prefer" || mode === "allow") {
    throw new LockConfigError(
      field,
      mode,
      "verify-full, require or no-verify: this one would do without TLS where there is none",
    );
  }
  return checkOneOf<string>(field, mode, modes);
}

function modeOfEnvironment(): string | undefined {
  const mode = process.env["PGSSLMODE"];
  return mode === undefined || mode === "" ? undefined : checkMode("PGSSLMODE", mode);
}

function negotiationOf(said: string | undefined, hasTls: boolean): string {
  const [field, value] =
    said === undefined ? ["PGSSLNEGOTIATION", process.env["PGSSLNEGOTIATION"]] : ["sslnegotiation", said];
  if (value === undefined || value === "" || (said === undefined && !hasTls)) return "postgres";
  const negotiation = checkOneOf<string>(field, value, negotiations);
  if (negotiation === "direct" && !hasTls) throw new LockConfigError(field, value, "sslmode=verify-full beside it");
  return negotiation;
}

async function load([name, path]: readonly [keyof typeof files, string]): Promise<readonly [string, string]> {
  let content: string;
  try {
    content = await readFile(path, "utf8");
  } catch (error) {
    // Out of descriptors: it passes.
    if (["EMFILE", "ENFILE", "EAGAIN"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    throw new LockConfigError(name, path, `a file that can be read: ${(error as Error).message}`, undefined, error);
  }
  checkPem(files[name], content, name, path);
  return [files[name], content];
}
