import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { isError } from "../../errors/thrown-values.js";
import { messageOf } from "../../errors/masked.js";
import { identityRejectedCode, tlsFailure } from "./tls-failure.js";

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
  return { ...tls, checkServerIdentity: (...args) => runIdentityCheck(() => check(...args)) };
}

function runIdentityCheck(check: () => unknown): Error | undefined {
  try {
    const result = check();
    if (!result) return undefined;
    if (typeof result !== "object" || !("then" in result)) return identityError(result);
    // Node cannot wait for a promise, so the check fails however it settles. A rejection must not crash the process.
    Promise.resolve(result).catch(() => {});
    return identityError("checkServerIdentity returned a promise. It must return undefined or an Error synchronously.");
  } catch (error) {
    return identityError(error);
  }
}

function identityError(result: unknown): Error {
  try {
    if (isError(result) && tlsFailure(result) !== undefined) return result;
  } catch {
    // The user's error has a `code` getter that throws.
  }
  return Object.assign(new Error(messageOf(result), { cause: result }), { code: identityRejectedCode });
}
