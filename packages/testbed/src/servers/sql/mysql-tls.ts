import { randomUUID } from "node:crypto";
import type { CertificateAuthority, Certificate } from "../../network/certificate-authority.js";
import type { Database } from "./database.js";
import type { MysqlConfig } from "./mysql.js";

/** Arguments for `startMariadb` and `startMysql` that enable TLS. */
export interface MysqlTls {
  readonly config: MysqlConfig;
  readonly files: Readonly<Record<string, string>>;
}

/**
 * Returns arguments that make `startMariadb(config, { files })` or `startMysql` accept both TLS and plain connections.
 * To require TLS for a user, see `addMysqlUser`.
 */
export function mysqlTls(authority: Pick<CertificateAuthority, "ca">, certificate: Certificate): MysqlTls {
  return {
    // The server resolves these paths relative to its data directory.
    config: { "ssl-ca": "../ca.crt", "ssl-cert": "../server.crt", "ssl-key": "../server.key" },
    files: { "ca.crt": authority.ca, "server.crt": certificate.cert, "server.key": certificate.key },
  };
}

/**
 * Creates a user who has all privileges on the `dlock` database and whose connections must meet `requires`. Resolves
 * with a URL that logs in as that user.
 */
export async function addMysqlUser(
  database: Database,
  requires: "NONE" | "SSL" | "X509",
  name = "app",
): Promise<string> {
  const password = randomUUID();
  await database.query(`CREATE USER ${name}@'%' IDENTIFIED BY '${password}' REQUIRE ${requires}`);
  await database.query(`GRANT ALL ON dlock.* TO ${name}@'%'`);
  const url = new URL(database.url);
  [url.username, url.password] = [name, password];
  return url.href;
}
