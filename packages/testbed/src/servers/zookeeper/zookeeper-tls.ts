import type { Certificate } from "../../network/certificate-authority.js";
import { freePort, loopback } from "../../network/free-port.js";
import type { ZooKeeperConfig } from "./zookeeper-server.js";

/** Options of `zookeeperTls`. */
export interface ZooKeeperTls {
  /** The server's certificate. */
  readonly certificate: Certificate;
  /** The CA certificate against which the server verifies client certificates, as PEM. */
  readonly ca: string;
  /** Requires clients to present a certificate. Defaults to false. */
  readonly demandsCertificate?: boolean | undefined;
}

/** A server's additional TLS port. The testbed's own connections use the plain port. */
export interface TlsPort {
  readonly port: number;
  /** `zookeeper://127.0.0.1:port`, without a chroot. */
  readonly url: string;
  /** The configuration for `startZooKeeper`. */
  readonly config: ZooKeeperConfig;
  readonly files: Readonly<Record<string, string>>;
}

/** Returns the configuration and files that make a ZooKeeper server accept TLS on a second port. */
export async function zookeeperTls({
  certificate: { cert, key },
  ca,
  demandsCertificate = false,
}: ZooKeeperTls): Promise<TlsPort> {
  const port = await freePort();
  const config = {
    "-Dzookeeper.serverCnxnFactory": "org.apache.zookeeper.server.NettyServerCnxnFactory",
    // Netty would otherwise unpack native code into the system's temporary folder, where it stays when the server is killed.
    "-Dio.netty.noUnsafe": "true",
    "-Dio.netty.transport.noNative": "true",
    secureClientPort: String(port),
    secureClientPortAddress: loopback,
    "ssl.keyStore.location": "./server.pem",
    "ssl.keyStore.type": "PEM",
    "ssl.trustStore.location": "./ca.pem",
    "ssl.trustStore.type": "PEM",
    "ssl.clientAuth": demandsCertificate ? "need" : "none",
    // A client has no host name to check against its certificate.
    "ssl.hostnameVerification": "false",
    // The testbed's certificates use elliptic curve keys.
    "ssl.protocol": "TLSv1.3",
    "ssl.enabledProtocols": "TLSv1.3,TLSv1.2",
  };
  return { port, url: `zookeeper://${loopback}:${port}`, config, files: { "server.pem": key + cert, "ca.pem": ca } };
}
