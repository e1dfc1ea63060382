import type { webcrypto } from "node:crypto";
import { isIP } from "node:net";
import type { Extension, JsonGeneralName } from "@peculiar/x509";

/** A certificate and its private key, both as PEM. */
export interface Certificate {
  readonly cert: string;
  /** The private key in PKCS #8 format. */
  readonly key: string;
}

/** Properties of a certificate that `issue` creates. */
export interface CertificateOptions {
  /** The common name, by which some servers identify a user. Defaults to `localhost`. */
  readonly name?: string | undefined;
  /**
   * The host names and IP addresses that the certificate is valid for. Defaults to `localhost`, `127.0.0.1` and `::1`.
   */
  readonly hosts?: readonly string[] | undefined;
  /**
   * Milliseconds until the certificate expires, rounded to seconds. Defaults to one hour. A negative value gives an
   * expired certificate.
   */
  readonly validFor?: number | undefined;
  /** The side that may present the certificate. Defaults to both. */
  readonly purpose?: "server" | "client" | undefined;
}

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const hourMs = 3_600_000;

/** Imports the library lazily, because it is more than half of all the code that the testbed loads. */
async function x509() {
  await import("reflect-metadata");
  return import("@peculiar/x509");
}

/** A throwaway certificate authority for one test. */
export class CertificateAuthority {
  /** The authority's own certificate, as PEM. */
  readonly ca: string;
  readonly #name: string;
  readonly #keys: webcrypto.CryptoKeyPair;

  private constructor(ca: string, name: string, keys: webcrypto.CryptoKeyPair) {
    this.ca = ca;
    this.#name = name;
    this.#keys = keys;
  }

  static async create(): Promise<CertificateAuthority> {
    const { BasicConstraintsExtension, KeyUsageFlags, KeyUsagesExtension, X509CertificateGenerator } = await x509();
    const name = `CN=dlock test authority ${crypto.randomUUID()}`;
    const keys = await newKeys();
    const extensions = [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
    ];
    const ca = await X509CertificateGenerator.createSelfSigned({
      name,
      keys,
      extensions,
      ...validity(hourMs),
      ...randomSerialNumber(),
    });
    return new CertificateAuthority(ca.toString("pem"), name, keys);
  }

  /** Creates a certificate signed by this authority. */
  async issue({
    name = "localhost",
    hosts = ["localhost", "127.0.0.1", "::1"],
    validFor = hourMs,
    purpose,
  }: CertificateOptions = {}): Promise<Certificate> {
    const {
      BasicConstraintsExtension,
      ExtendedKeyUsage,
      ExtendedKeyUsageExtension,
      PemConverter,
      SubjectAlternativeNameExtension,
      X509CertificateGenerator,
    } = await x509();
    const keys = await newKeys();
    const names = hosts.map((value): JsonGeneralName => ({ type: isIP(value) ? "ip" : "dns", value }));
    const extensions: Extension[] = [
      new BasicConstraintsExtension(false, undefined, true),
      new ExtendedKeyUsageExtension([
        ...(purpose === "client" ? [] : [ExtendedKeyUsage.serverAuth]),
        ...(purpose === "server" ? [] : [ExtendedKeyUsage.clientAuth]),
      ]),
      new SubjectAlternativeNameExtension(names),
    ];
    const certificate = await X509CertificateGenerator.create({
      issuer: this.#name,
      subject: `CN=${name}`,
      publicKey: keys.publicKey,
      signingKey: this.#keys.privateKey,
      extensions,
      ...validity(validFor),
      ...randomSerialNumber(),
    });
    const key = await crypto.subtle.exportKey("pkcs8", keys.privateKey);
    return { cert: `${certificate.toString("pem")}\n`, key: `${PemConverter.encode(key, "PRIVATE KEY")}\n` };
  }
}

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return crypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
}

/** Backdates the certificate by a day, because tests move server clocks back. */
function validity(validFor: number) {
  const now = Date.now();
  return { notBefore: new Date(now - 24 * hourMs), notAfter: new Date(now + validFor), signingAlgorithm: algorithm };
}

function randomSerialNumber() {
  return {
    serialNumber: crypto
      .randomUUID()
      .replaceAll("-", "")
      .replace(/^[89a-f]/, "1"),
  };
}
