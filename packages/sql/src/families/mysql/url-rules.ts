import { LockConfigError } from "@dlock/core";
import type { UrlRules } from "../contract/driver/url-rules.js";
import { standardMode, tlsOf } from "./driver/url-settings.js";

/** URLs of MySQL and MariaDB. */
export const mysqlUrls: UrlRules = {
  schemes: ["mysql", "mariadb"],
  parameters: ["ssl", "ssl-mode", "sslaccept", "allowPublicKeyRetrieval", "socketPath"],
  standardize(query) {
    // Prisma's. Each call has a deadline of its own, which covers connecting.
    delete query["connect_timeout"];
    const { socket } = query;
    if (socket !== undefined) {
      if ("socketPath" in query) throw new LockConfigError("socket", "beside socketPath", "one of the two");
      // Prisma allows parentheses in place of percent-encoding.
      query["socketPath"] = socket.replace(/^\((.*)\)$/s, "$1");
      delete query["socket"];
    }
    // Throws for two parameters, and for a value that could mean that there is no TLS.
    tlsOf(standardMode(query));
  },
};
