import { randomUUID } from "node:crypto";
import type { CertificateAuthority, Certificate } from "../../network/certificate-authority.js";
import type { Database } from "./database.js";
import type { PostgresConfig } from "./postgres.js";

/** Arguments for `startPostgres` that set up TLS and decide which users must use it. */
export interface PostgresTls {
  readonly config: PostgresConfig;
  readonly files: Readonly<Record<string, string>>;
}

/**
 * Returns arguments for `startPostgres(config, { files })`. Without a certificate, the server does not offer TLS.
 * `only` makes users connect over TLS, and `clientCert` also makes them present a certificate from the authority. The
 * user `postgres` is exempt, because the testbed's own connection does not use TLS.
 */
export function postgresTls(
  authority: Pick<CertificateAuthority, "ca">,
  certificate: Certificate | undefined,
  { only = true, clientCert = false }: { readonly only?: boolean; readonly clientCert?: boolean } = {},
): PostgresTls {
  const kind = only ? "hostssl" : "host";
  const rules = [
    "host all postgres all password",
    `${kind} all all all password${clientCert ? " clientcert=verify-ca" : ""}`,
    "",
  ];
  const files = { "hba.conf": rules.join("\n"), "ca.crt": authority.ca };
  const config = { hba_file: "hba.conf" };
  if (certificate === undefined) return { config, files };
  return {
    config: {
      ...config,
      // The server resolves these paths relative to its data directory.
      ssl: "on",
      ssl_cert_file: "../server.crt",
      ssl_key_file: "../server.key",
      ssl_ca_file: "../ca.crt",
    },
    files: { ...files, "server.crt": certificate.cert, "server.key": certificate.key },
  };
}

/**
 * Creates a user who can create tables and is subject to the rules of `postgresTls`. Resolves with a URL that logs in
 * as that user.
 */
export async function addPostgresUser(database: Database, name = "app"): Promise<string> {
  const password = randomUUID();
  await database.query(`CREATE ROLE ${name} LOGIN PASSWORD '${password}'`);
  await database.query(`GRANT CREATE, USAGE ON SCHEMA public TO ${name}`);
  const url = new URL(database.url);
  [url.username, url.password] = [name, password];
  return url.href;
}
