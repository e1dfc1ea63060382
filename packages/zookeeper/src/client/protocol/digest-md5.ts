import { createHash, randomBytes } from "node:crypto";

/** ZooKeeper uses this service and host name for every server. */
const digestUri = "zookeeper/zk-sasl-md5";
const nonceCount = "00000001";

/** The client's part of a DIGEST-MD5 exchange (RFC 2831). */
export interface DigestResponse {
  readonly token: Buffer;
  /** The final token that the server must send to prove that it also knows the password. */
  readonly serverProof: string;
}

/** Computes the response to a challenge. Returns `undefined` if it is not a DIGEST-MD5 challenge. */
export function respondTo(challenge: string, user: string, password: string): DigestResponse | undefined {
  const nonce = directive(challenge, "nonce");
  if (nonce === undefined) return undefined;
  const realm = directive(challenge, "realm") ?? "";
  const clientNonce = randomBytes(16).toString("hex");
  const secret = md5(hashedForm(user), ":", hashedForm(realm), ":", hashedForm(password));
  const sessionKey = md5(secret, `:${nonce}:${clientNonce}`).toString("hex");
  const proof = (method: string): string => {
    const request = md5(`${method}:${digestUri}`).toString("hex");
    return md5(`${sessionKey}:${nonce}:${nonceCount}:${clientNonce}:auth:${request}`).toString("hex");
  };
  const directives = [
    "charset=utf-8",
    `username=${quote(user)}`,
    `realm=${quote(realm)}`,
    `nonce=${quote(nonce)}`,
    `nc=${nonceCount}`,
    `cnonce=${quote(clientNonce)}`,
    `digest-uri=${quote(digestUri)}`,
    `response=${proof("AUTHENTICATE")}`,
    "qop=auth",
  ];
  return { token: Buffer.from(directives.join(",")), serverProof: `rspauth=${proof("")}` };
}

function directive(challenge: string, name: string): string | undefined {
  return new RegExp(`(?:^|,)\\s*${name}="([^"\\\\]*)"`).exec(challenge)?.[1];
}

function quote(value: string): string {
  return `"${value.replaceAll(/["\\]/g, "\\$&")}"`;
}

/** RFC 2831 hashes a value as ISO 8859-1 if that encoding has all its characters, even when the messages use UTF-8. */
function hashedForm(value: string): Buffer {
  return Buffer.from(value, /[\u0100-\uffff]/.test(value) ? "utf8" : "latin1");
}

function md5(...parts: readonly (string | Buffer)[]): Buffer {
  const hash = createHash("md5");
  for (const part of parts) hash.update(part);
  return hash.digest();
}
