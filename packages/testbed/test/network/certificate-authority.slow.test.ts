import { once } from "node:events";
import { connect, createServer, type TLSSocket } from "node:tls";
import { CertificateAuthority, type Certificate, startRedis } from "@dlock/testbed";
import { expect, test } from "vitest";

const authority = await CertificateAuthority.create();

test("a certificate is valid only for its hosts, and only for clients that trust the authority", async () => {
  const mine = await authority.issue();
  await expect(greet(mine, { ca: authority.ca })).resolves.toBe(true);
  await expect(greet(mine, { ca: (await CertificateAuthority.create()).ca })).rejects.toThrow(
    /unable to verify|self-signed/,
  );
  await expect(greet(await authority.issue({ hosts: ["db.example"] }), { ca: authority.ca })).rejects.toThrow(
    "altnames",
  );
});

test("an expired certificate is rejected", async () => {
  await expect(greet(await authority.issue({ validFor: -60_000 }), { ca: authority.ca })).rejects.toThrow("expired");
});

test("certificate files are available where the server runs", async () => {
  const { cert, key } = await authority.issue();
  const config = { "tls-port": "0", "tls-cert-file": "it.crt", "tls-key-file": "it.key", "tls-ca-cert-file": "ca.crt" };
  const redis = await startRedis(config, { files: { "it.crt": cert, "it.key": key, "ca.crt": authority.ca } });
  try {
    expect(await redis.client.config("GET", "tls-cert-file")).toEqual(["tls-cert-file", "it.crt"]);
  } finally {
    await redis.stop();
  }
});

/** Resolves when a client that trusts `ca` has accepted the certificate. */
async function greet(certificate: Certificate, trust: { readonly ca: string }): Promise<boolean> {
  const server = createServer(certificate).on("tlsClientError", () => {});
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = server.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  let socket: TLSSocket | undefined;
  try {
    socket = connect({ host: "127.0.0.1", port, ...trust });
    await once(socket, "secureConnect");
    return socket.authorized;
  } finally {
    socket?.destroy();
    server.close();
  }
}
