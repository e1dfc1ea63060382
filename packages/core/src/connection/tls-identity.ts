import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { isError } from "../errors/is-error.js";
import { messageOf } from "../errors/masked.js";
import { refusedIdentity, tlsFailure } from "./tls-failure.js";

/**
 * Returns the `node:tls` options for connecting to `host`. Sets `servername` for SNI, because several hosts may share
 * an IP address, and strips the trailing dot of a fully qualified name.
 */
export function tlsOptionsFor(host: string | undefined, tls: ConnectionOptions): ConnectionOptions {
  const named = host === undefined || isIP(host) !== 0 ? {} : { servername: host.replace(/\.$/, "") };
  return { ...named, ...withSafeIdentityCheck(tls) };
}

/**
 * Wraps the `checkServerIdentity` option so that it never throws. Node does not catch errors from that callback, so one
 * would crash the process.
 */
export function withSafeIdentityCheck<Options extends ConnectionOptions>(tls: Options): Options {
  const { checkServerIdentity: check, ...rest } = tls;
  // Node rejects the option if it is present but `undefined`.
  if (check === undefined) return rest as Options;
  return { ...tls, checkServerIdentity: (...about) => refusalOf(() => check(...about)) };
}

function refusalOf(check: () => unknown): Error | undefined {
  try {
    const said = check();
    if (!said) return undefined;
    if (typeof said !== "object" || !("then" in said)) return refused(said);
    // Node cannot wait for a promise, so the check fails however it settles. A rejection must not crash the process.
    Promise.resolve(said).catch(() => {});
    return refused("checkServerIdentity returned a promise. It must return undefined or an Error synchronously.");
  } catch (error) {
    return refused(error);
  }
}

function refused(said: unknown): Error {
  try {
    if (isError(said) && tlsFailure(said) !== undefined) return said;
  } catch {
    // The user's error has a `code` getter that throws.
  }
  return Object.assign(new Error(messageOf(said), { cause: said }), { code: refusedIdentity });
}
