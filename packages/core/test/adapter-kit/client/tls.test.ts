import { rootCertificates } from "node:tls";
import { checkTls, currentTls, tlsOptionsFor, tlsFailure } from "@dlock/core/tls";
import { expect, test } from "vitest";

const codes = {
  date: ["CERT_HAS_EXPIRED", "CERT_NOT_YET_VALID", "CERT_REVOKED", "CRL_HAS_EXPIRED", "CRL_NOT_YET_VALID"],
  authority: [
    "DEPTH_ZERO_SELF_SIGNED_CERT",
    "SELF_SIGNED_CERT_IN_CHAIN",
    "UNABLE_TO_GET_ISSUER_CERT",
    "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
    "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
    "CERT_SIGNATURE_FAILURE",
    "CERT_UNTRUSTED",
  ],
  host: ["ERR_TLS_CERT_ALTNAME_INVALID", "HOSTNAME_MISMATCH"],
  purpose: [
    "INVALID_PURPOSE",
    "INVALID_CA",
    "PATH_LENGTH_EXCEEDED",
    "CERT_CHAIN_TOO_LONG",
    "CERT_REJECTED",
    "CRL_SIGNATURE_FAILURE",
    "ERROR_IN_CERT_NOT_AFTER_FIELD",
    "ERROR_IN_CRL_NEXT_UPDATE_FIELD",
    "UNABLE_TO_GET_CRL",
    "UNABLE_TO_DECODE_ISSUER_PUBLIC_KEY",
    // A check that OpenSSL added later: it refuses keys that are too short.
    "UNSPECIFIED",
  ],
  client: [
    "ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED",
    "ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE",
    "ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED",
    "ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE",
    "ERR_SSL_TLSV1_ALERT_UNKNOWN_CA",
  ],
  version: ["ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION", "ERR_SSL_UNSUPPORTED_PROTOCOL"],
  plain: ["ERR_SSL_WRONG_VERSION_NUMBER", "ERR_SSL_PACKET_LENGTH_TOO_LONG"],
} as const;

test.each(Object.entries(codes))("errors that need a manual fix are recognized by kind: %s", (kind, known) => {
  for (const code of known) expect(tlsFailure(Object.assign(new Error("x"), { code })), code).toMatchObject({ kind });
});

test("certificates may be an array with functions, which are called before each connect", async () => {
  const [first = "", second = "", third = ""] = rootCertificates;
  let present = first;
  const tls = checkTls({ ca: [() => present, async () => Buffer.from(second)] as never });
  expect((await currentTls(tls)).ca).toEqual([first, second]);
  present = third;
  expect((await currentTls(tls)).ca).toEqual([third, second]);
  await expect(currentTls(checkTls({ ca: [first, () => "no certificate"] as never }))).rejects.toThrow();
});

test("a transient error is not a TLS error", () => {
  for (const code of [
    "ECONNREFUSED",
    "ECONNRESET",
    "ETIMEDOUT",
    "ENOTFOUND",
    "OUT_OF_MEM",
    "ERR_STREAM_PREMATURE_CLOSE",
  ]) {
    expect(tlsFailure(Object.assign(new Error("x"), { code })), code).toBeUndefined();
  }
});

test.each([
  ["version", "write EPROTO 801B:error:0A000102:SSL routines:ssl_choose_client_version:unsupported protocol:../x.c:1:"],
  ["plain", "write EPROTO 801B:error:0A00010B:SSL routines:ssl3_get_record:wrong version number:../x.c:1:"],
])("where only the message has the reason, it is found there: %s", (kind, message) => {
  expect(tlsFailure(Object.assign(new Error(message), { code: "EPROTO" }))).toMatchObject({ kind });
});

test("anything that checkServerIdentity throws is a refusal, because Node would not catch it", () => {
  const unreadable = Object.defineProperty(new Error("x"), "message", {
    get: () => {
      throw new Error("nor this");
    },
  });
  for (const thrown of [new Error("no"), "no", undefined, Object.create(null), unreadable]) {
    const { checkServerIdentity } = tlsOptionsFor("host", {
      checkServerIdentity: () => {
        throw thrown;
      },
    });
    const refusal = checkServerIdentity?.("host", {} as never);
    expect(refusal).toBeInstanceOf(Error);
    expect(tlsFailure(refusal)).toMatchObject({ kind: "identity" });
  }
});

test("SNI sends a host name without its trailing dot, and never an IP address", () => {
  expect(tlsOptionsFor("redis.example.com.", {})).toEqual({ servername: "redis.example.com" });
  expect(tlsOptionsFor("127.0.0.1", {})).toEqual({});
});
