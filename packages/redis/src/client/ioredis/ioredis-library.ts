import type * as Ioredis from "ioredis";
import { type ClientLibrary, notInstalledError } from "../sources/client-library.js";
import { loadInstalledModule } from "../driver/driver-modules.js";
import { ioredisOpener } from "./ioredis-connection.js";

export const ioredisLibrary: ClientLibrary = {
  name: "ioredis",
  packages: { names: ["ioredis"], isSupported: (module) => "Redis" in module },
  load() {
    const ioredis = loadInstalledModule(this.packages) as typeof Ioredis | undefined;
    if (ioredis === undefined) throw notInstalledError("ioredis", "ioredis");
    return ({ username, password, tls }) =>
      (address, observer) => {
        const options = async () => ({
          ...address,
          // Older ioredis versions resolve only IPv4 addresses by default.
          family: 0,
          username,
          password: typeof password === "function" ? await password() : password,
          tls,
        });
        return ioredisOpener((clientOptions) => new ioredis.Redis(clientOptions), options, observer);
      };
  },
};

/** iovalkey is a fork of ioredis with the same API. */
export const iovalkeyLibrary: ClientLibrary = {
  ...ioredisLibrary,
  packages: { ...ioredisLibrary.packages, names: ["iovalkey"] },
};
