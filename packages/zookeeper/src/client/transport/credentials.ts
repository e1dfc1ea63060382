import type { ConnectionOptions } from "node:tls";
import type { ReadSecret } from "@dlock/core/adapter";
import type { Identity } from "../protocol/login.js";

/** One identity of the client, as for `addauth` in ZooKeeper's shell: `digest` and `user:password`. */
export interface Credentials {
  readonly scheme: string;
  /** A function is called before each connect, so that a changed password is used. */
  readonly auth: string | Uint8Array | ReadSecret;
}

/** How the client proves who it is, and how it connects. */
export interface ConnectionConfig {
  readonly auth: readonly Credentials[];
  /** True if the `digest` credentials log in through SASL DIGEST-MD5, which does not send the password. */
  readonly sasl?: boolean | undefined;
  /** Options of `node:tls`. Without them everything is sent in clear. */
  readonly tls?: ConnectionOptions | undefined;
}

/** Rejects if the password cannot be read. */
export async function readCredentials({ scheme, auth }: Credentials): Promise<Identity> {
  return { scheme, auth: Buffer.from(typeof auth === "function" ? await auth() : auth) };
}
