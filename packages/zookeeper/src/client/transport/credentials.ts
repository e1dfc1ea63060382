import type { ConnectionOptions } from "node:tls";
import type { ReadSecret } from "@dlock/core/adapter";
import type { Identity } from "../protocol/login.js";

/** A client identity as for `addauth` in ZooKeeper's shell, for example the scheme `digest` with `user:password`. */
export interface Credentials {
  readonly scheme: string;
  /** If this is a function, it is called before each connect, so that a rotated password takes effect. */
  readonly auth: string | Uint8Array | ReadSecret;
}

/** The authentication and encryption settings of a connection. */
export interface ConnectionConfig {
  readonly auth: readonly Credentials[];
  /** True if the `digest` credentials log in through SASL DIGEST-MD5, which does not send the password. */
  readonly sasl?: boolean | undefined;
  /** Options for `node:tls`. Without them, the connection is unencrypted. */
  readonly tls?: ConnectionOptions | undefined;
}

/** Rejects if the password cannot be read. */
export async function readCredentials({ scheme, auth }: Credentials): Promise<Identity> {
  return { scheme, auth: Buffer.from(typeof auth === "function" ? await auth() : auth) };
}
