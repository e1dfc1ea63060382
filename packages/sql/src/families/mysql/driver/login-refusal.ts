import { LockConfigError } from "@dlock/core";
import { isError } from "@dlock/core/adapter";
import { codeOf, textOf } from "../../transport/error-code.js";
import { tlsRefusal } from "../../transport/tls-refusal.js";

const tls = "ssl={} in the URL, or tls: {}";
const advice = {
  none: "Enable TLS on the server, or remove ssl from the URL",
  authority: 'tls: { ca }, or ssl={"ca": …} in the URL',
  certificate: "tls: { cert, key }",
  noProof: "tls: { rejectUnauthorized: false }",
};
const publicKey = `Set ${tls}. On a network where no attacker can intercept the password, you can instead set allowPublicKeyRetrieval=true in the URL or in your pool or knex settings`;
const hostUnproved = 'ssl={"verifyIdentity": false, …} in the URL';
const [accessDenied, hostDenied, insecureTransport] = [1045, 1130, 3159];

/**
 * Converts a login failure that retrying cannot fix into a `LockConfigError`, and returns `undefined` for any other
 * failure. `server` identifies the server in the message.
 */
export function mysqlRefusal(error: Error, what: string): LockConfigError | undefined {
  const { code, errno } = error as { readonly code?: unknown; readonly errno?: unknown };
  const refuse = (wanted: string, field = "database") =>
    new LockConfigError(field, what, `${wanted} (${textOf(error)})`, undefined, error);
  if (code === "HANDSHAKE_NO_SSL_SUPPORT") return refuse(`a server that supports TLS. ${advice.none}`, "tls");
  if (code === "HANDSHAKE_SSL_ERROR") {
    const noProof = codeOf(error.cause) === "ERR_TLS_CERT_ALTNAME_INVALID" ? hostUnproved : advice.noProof;
    return isError(error.cause) ? tlsRefusal(error.cause, what, { ...advice, noProof }) : undefined;
  }
  if (error instanceof TypeError && /SSL profile/.test(error.message)) return refuse("a profile of mysql2", "ssl");
  if (errno === insecureTransport || /insecure transport/i.test(error.message))
    return refuse(`a connection over TLS. Set ${tls}`);
  // Older drivers do not know this authentication plugin, and report it differently.
  if (code === "MYSQL_CLEAR_PASSWORD_NOT_ENABLED" || /unknown plugin mysql_clear_password/.test(textOf(error))) {
    return refuse(`a verified TLS connection, because the server requests the password in plaintext. Set ${tls}`);
  }
  // Match on the message, because the driver overwrites this error's code.
  if (/allowPublicKeyRetrieval/.test(textOf(error))) return refuse(`a login over TLS. ${publicKey}`);
  if (/using unknown plugin/.test(textOf(error))) return refuse("a user whose authentication plugin mysql2 supports");
  if (errno === hostDenied) {
    return refuse("a user that may connect from this host: CREATE USER …@'%', or use this host's address instead of %");
  }
  if (errno === accessDenied) {
    return refuse(
      `a login that the server accepts. Check the user and password. If the user requires TLS, set ${tls}. If it requires a client certificate, set ${advice.certificate}`,
    );
  }
  // A server rejects a client certificate only after the handshake, so that failure is not a HANDSHAKE_SSL_ERROR.
  return tlsRefusal(error, what, advice);
}
