import type { UrlRules } from "../contract/driver/server-driver.js";

/** Parameter values that request what dlock does anyway, and can therefore be dropped. */
const redundantValues: readonly (readonly [name: string, values: readonly string[]])[] = [
  ["sslaccept", ["strict"]],
  ["gssencmode", ["disable", "prefer"]],
];

/** The URL rules for PostgreSQL, which follow libpq. */
export const postgresUrls: UrlRules = {
  schemes: ["postgres", "postgresql"],
  parameters: [
    "sslmode",
    "sslcert",
    "sslkey",
    "sslrootcert",
    "sslnegotiation",
    "ssl",
    "channel_binding",
    "connect_timeout",
    "application_name",
    "host",
    "options",
  ],
  normalize(query, hostname) {
    // Prisma tries TLS by default, so its URLs can ask for a verified server with `sslaccept` alone. `require` verifies
    // the server, and is the one mode that the option `tls` may accompany.
    if (query["sslaccept"] === "strict" && !isTlsDecided(query, hostname)) query["sslmode"] = "require";
    for (const [name, values] of redundantValues) {
      if (values.includes(query[name] ?? "")) delete query[name];
    }
  },
};

/** True if the URL or the environment already chooses the TLS mode, or names a Unix socket, which has no TLS. */
function isTlsDecided(query: Readonly<Record<string, string>>, hostname: string): boolean {
  const { PGHOST = "", PGSSLMODE } = process.env;
  const isSocket = /^(?:\/|%2f)/i.test(query["host"] || hostname || PGHOST);
  const hasSetting = ["sslmode", "ssl", "sslrootcert", "sslcert", "sslkey"].some((name) => name in query);
  return isSocket || hasSetting || (PGSSLMODE || "disable") !== "disable";
}
