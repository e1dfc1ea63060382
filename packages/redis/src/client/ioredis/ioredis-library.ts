import type * as Ioredis from "ioredis";
import { type ClientLibrary, notInstalledError } from "../driver/client-library.js";
import { installedModule } from "../driver/driver-modules.js";
import { ioredisOpener } from "./ioredis-connection.js";

export const ioredisLibrary: ClientLibrary = {
  name: "ioredis",
  packages: { names: ["ioredis"], newExport: "Redis" },
  load() {
    const ioredis = installedModule(this.packages) as typeof Ioredis | undefined;
    if (ioredis === undefined) throw notInstalledError("ioredis", "ioredis");
    return ({ username, password, tls }) =>
      (address, watch) => {
        const options = async () => ({
          ...address,
          // Older ioredis versions resolve only IPv4 addresses by default.
          family: 0,
          username,
          password: typeof password === "function" ? await password() : password,
          tls,
        });
        return ioredisOpener((like) => new ioredis.Redis(like), options, watch);
      };
  },
};
