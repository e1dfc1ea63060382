import type { ServerOptions } from "../../engine/engine.js";
import type { Certificate } from "../../network/certificate-authority.js";
import type { RedisConfig } from "./redis-server.js";

/** Arguments for `startRedis` that enable TLS. */
export interface RedisTls {
  readonly config: RedisConfig;
  readonly extras: ServerOptions;
}

/**
 * Returns arguments that make servers accept TLS on a second port and use TLS between themselves. The plain port stays
 * open for the testbed's own connection. With `clients`, each client must present a certificate from the same
 * authority.
 */
export function redisTls(
  ca: string,
  { cert, key }: Certificate,
  { clients = false }: { readonly clients?: boolean } = {},
): RedisTls {
  return {
    config: {
      "tls-ca-cert-file": "ca.crt",
      "tls-cert-file": "server.crt",
      "tls-key-file": "server.key",
      "tls-auth-clients": clients ? "yes" : "no",
      "tls-replication": "yes",
      "tls-cluster": "yes",
    },
    extras: { files: { "ca.crt": ca, "server.crt": cert, "server.key": key } },
  };
}
