import type { ReadSecret } from "@dlock/core/adapter";

/** A server's URL, with the TLS options and credentials that were configured separately. */
export interface ServerConfig {
  readonly url: string;
  /** Validated `node:tls` options. The type is `object` because users may not have `@types/node` installed. */
  readonly tls?: object | undefined;
  /** Fetches the current password. By default, the password in the URL is used. */
  readonly password?: ReadSecret | undefined;
}
