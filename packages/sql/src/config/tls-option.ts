import { LockConfigError } from "@dlock/core";
import { checkTls, type Tls } from "@dlock/core/tls";

/** The URL parameters that configure TLS, across all drivers. */
const tlsParameters = ["ssl", "ssl-mode", "sslaccept", "sslmode", "sslcert", "sslkey", "sslrootcert"];

/**
 * Parameter values that only switch TLS on. Hosting providers put them in the URLs that they hand out, so they may be
 * combined with the `tls` option.
 */
const enableOnlyValues: Readonly<Record<string, string>> = { ssl: "true", sslmode: "require", "ssl-mode": "REQUIRED" };

/**
 * Validates the `tls` option and checks that the URL does not configure TLS too. Throws a `LockConfigError`, which
 * never includes a private key.
 */
export function checkTlsOption(url: string, tls: unknown): Tls | undefined {
  if (tls === undefined) return undefined;
  const checked = checkTls(tls);
  const conflict = [...new URL(url).searchParams].find(
    ([name, value]) => tlsParameters.includes(name) && value !== enableOnlyValues[name],
  );
  if (conflict === undefined) return checked;
  const [parameter] = conflict;
  const accepted = `one of the two, tls or ${parameter} in the URL`;
  const message = `TLS is configured twice: by the tls option and by ${parameter} in the URL. Remove one of the two.`;
  throw new LockConfigError({ field: "tls", value: `beside ?${parameter}=`, accepted, message });
}
