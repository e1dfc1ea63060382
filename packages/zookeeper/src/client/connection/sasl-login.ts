import { readReply } from "../protocol/reply.js";
import { respondTo } from "../protocol/digest-md5.js";
import { type Identity, saslRequest } from "../protocol/login.js";

/** Sends a request, and resolves with the frame of its reply. */
type Send = (request: Buffer) => Promise<Buffer>;

/** Logs in with SASL DIGEST-MD5 as `user:password`. Resolves with an error message, or with `undefined` on success. */
export async function logInWithSasl({ auth }: Identity, send: Send): Promise<string | undefined> {
  const [user = "", ...password] = Buffer.from(auth).toString().split(":");
  // ZooKeeper does not negotiate a mechanism. A Kerberos server rejects the empty token that starts DIGEST-MD5, and
  // a server in FIPS mode sends the same reply.
  const challenge = await exchange(new Uint8Array(), send);
  if (challenge === undefined) {
    return "the server does not accept SASL DIGEST-MD5. Either it runs in FIPS mode, which refuses it by default from ZooKeeper 3.9.6 on (start it with -Dzookeeper.fips-mode=false), or it expects Kerberos (GSSAPI), which dlock does not support";
  }
  const response = respondTo(challenge, user, password.join(":"));
  if (response === undefined) {
    return "the server does not offer SASL DIGEST-MD5, and dlock does not support Kerberos (GSSAPI). Add a DigestLoginModule to the server's JAAS file, or remove the option sasl";
  }
  const proof = await exchange(response.token, send);
  // With `allowSaslFailedClients` the server reports no error, sends no token, and treats the client as anonymous.
  if (!proof) return "the server refused the SASL user or password. Compare them with the server's JAAS file";
  return proof === response.serverProof ? undefined : "the server could not prove that it knows the SASL password";
}

/** Sends a token and resolves with the server's token, or with `undefined` if the server reports an error. */
async function exchange(token: Uint8Array, send: Send): Promise<string | undefined> {
  const { code, body } = readReply(await send(saslRequest(token)));
  return code === 0 ? body.text() : undefined;
}
