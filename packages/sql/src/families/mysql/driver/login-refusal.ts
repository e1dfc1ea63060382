import { LockConfigError } from "@dlock/core";
import { isError } from "@dlock/core/adapter";
import { codeOf, textOf } from "../../transport/error-code.js";
import { tlsRefusal } from "../../transport/tls-refusal.js";

const tls = "ssl={} in the URL, or tls: {}";
const advice = {
  none: "turn TLS on there, or leave ssl out of the URL",
  authority: 'tls: { ca }, or ssl={"ca": …} in the URL',
  certificate: "tls: { cert, key }",
  noProof: "tls: { rejectUnauthorized: false }",
};
const publicKey = `${tls}; or allowPublicKeyRetrieval=true in the URL, or in the settings of a pool or knex of yours, where nobody can stand between and read the password`;
const hostUnproved = 'ssl={"verifyIdentity": false, …} in the URL takes one for any host';
const [accessDenied, hostDenied, insecureTransport] = [1045, 1130, 3159];

/**
 * Returns the error for a refused log-in that people have to mend, since waiting does not help; `undefined` for any other failure. `what`
 * names the server.
 */
export function mysqlRefusal(error: Error, what: string): LockConfigError | undefined {
  const { code, errno } = error as { readonly code?: unknown; readonly errno?: unknown };
  const refuse = (wanted: string, field = "database") =>
    new LockConfigError(field, what, `${wanted} (${textOf(error)})`, undefined, error);
  if (code === "HANDSHAKE_NO_SSL_SUPPORT") return refuse(`a server with TLS: ${advice.none}`, "tls");
  if (code === "HANDSHAKE_SSL_ERROR") {
    const noProof = codeOf(error.cause) === "ERR_TLS_CERT_ALTNAME_INVALID" ? hostUnproved : advice.noProof;
    return isError(error.cause) ? tlsRefusal(error.cause, what, { ...advice, noProof }) : undefined;
  }
  if (error instanceof TypeError && /SSL profile/.test(error.message)) return refuse("a profile of mysql2", "ssl");
  if (errno === insecureTransport || /insecure transport/i.test(error.message)) return refuse(`one over TLS: ${tls}`);
  // Old drivers do not know this way to log in.
  if (code === "MYSQL_CLEAR_PASSWORD_NOT_ENABLED" || /unknown plugin mysql_clear_password/.test(textOf(error))) {
    return refuse(`one over TLS that proves who it is: ${tls}`);
  }
  // The driver writes over the code of this error.
  if (/allowPublicKeyRetrieval/.test(textOf(error))) return refuse(`one that lets us in over TLS: ${publicKey}`);
  if (/using unknown plugin/.test(textOf(error))) return refuse("a user whose way to log in the driver knows");
  if (errno === hostDenied) {
    return refuse("one that lets us in from this host: CREATE USER …@'%', or …@ the address of this host");
  }
  if (errno === accessDenied) {
    return refuse(
      `one that lets us in; some users are let in over TLS only, ${tls}, or with a certificate, ${advice.certificate}`,
    );
  }
  // A server refuses a certificate of the client only after TLS is up.
  return tlsRefusal(error, what, advice);
}
