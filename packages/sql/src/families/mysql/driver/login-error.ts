import { LockConfigError } from "@dlock/core";
import { isError } from "@dlock/core/adapter";
import { codeOf, truncatedMessage } from "../../transport/error-code.js";
import { loginFailure, tlsConfigError } from "../../transport/tls-error.js";

const enableTls = "ssl={} in the URL, or tls: {}";
const advice = {
  noTls: "Enable TLS on the server, or remove ssl from the URL",
  authority: 'tls: { ca }, or ssl={"ca": …} in the URL',
  certificate: "tls: { cert, key }",
  skipVerification: "tls: { rejectUnauthorized: false }",
};
const publicKeyAdvice = `Set ${enableTls}. On a network where no attacker can intercept the password, you can instead set allowPublicKeyRetrieval=true in the URL or in your pool or knex settings`;
const loginAdvice = `Check the user and password. If the user requires TLS, set ${enableTls}. If it requires a client certificate, set ${advice.certificate}`;
const skipHostCheck = 'ssl={"verifyIdentity": false, …} in the URL';
const [accessDenied, hostDenied, insecureTransport] = [1045, 1130, 3159];

export function mysqlLoginError(error: Error, server: string): LockConfigError | undefined {
  const { code, errno } = error as { readonly code?: unknown; readonly errno?: unknown };
  const reason = truncatedMessage(error);
  const refuse = (wanted: string, fix = `Use ${wanted}`, field = "database"): LockConfigError => {
    const message = loginFailure(server, reason, fix);
    return new LockConfigError({ field, value: server, accepted: `${wanted} (${reason})`, cause: error, message });
  };
  if (code === "HANDSHAKE_SSL_ERROR") {
    const skipVerification =
      codeOf(error.cause) === "ERR_TLS_CERT_ALTNAME_INVALID" ? skipHostCheck : advice.skipVerification;
    return isError(error.cause) ? tlsConfigError(error.cause, server, { ...advice, skipVerification }) : undefined;
  }
  if (error instanceof TypeError && /SSL profile/.test(error.message)) {
    return refuse("a profile of mysql2", "Set ssl to {} or to a profile of mysql2", "ssl");
  }
  if (errno === insecureTransport || /insecure transport/i.test(error.message)) {
    return refuse(`a connection over TLS. Set ${enableTls}`);
  }
  // Older drivers do not know this authentication plugin, and report it differently.
  if (code === "MYSQL_CLEAR_PASSWORD_NOT_ENABLED" || /unknown plugin mysql_clear_password/.test(reason)) {
    return refuse(`a verified TLS connection, because the server requests the password in plaintext. Set ${enableTls}`);
  }
  // Match on the message, because the driver overwrites this error's code.
  if (/allowPublicKeyRetrieval/.test(reason)) return refuse(`a login over TLS. ${publicKeyAdvice}`);
  if (/using unknown plugin/.test(reason)) {
    return refuse("a user whose authentication plugin mysql2 supports");
  }
  if (errno === hostDenied) {
    return refuse("a user that may connect from this host: CREATE USER …@'%', or use this host's address instead of %");
  }
  if (errno === accessDenied) {
    return refuse(`a login that the server accepts. ${loginAdvice}`, loginAdvice);
  }
  // A server rejects a client certificate only after the handshake, so that failure is not a HANDSHAKE_SSL_ERROR.
  return tlsConfigError(error, server, advice);
}
