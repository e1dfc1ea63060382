import { currentTls } from "@dlock/core/tls";
import type { ClientLibrary } from "../sources/client-library.js";
import { loadNodeRedis, newClient, nodeRedisPackages } from "./new-client.js";
import { nodeRedisOpener } from "./node-redis-connection.js";

export const nodeRedisLibrary: ClientLibrary = {
  name: "node-redis",
  packages: nodeRedisPackages,
  load() {
    loadNodeRedis();
    return ({ username, password, tls }) =>
      ({ host, port }, observer) => {
        const options = async () => ({
          username,
          password: typeof password === "function" ? await password() : password,
          socket: { ...(tls && { ...(await currentTls(tls)), tls: true }), host, port },
        });
        return nodeRedisOpener(newClient, options, observer);
      };
  },
};
