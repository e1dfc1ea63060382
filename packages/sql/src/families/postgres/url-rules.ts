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
  normalize(query) {
    for (const [name, values] of redundantValues) {
      if (values.includes(query[name] ?? "")) delete query[name];
    }
  },
};
