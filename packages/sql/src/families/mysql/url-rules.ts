import type { UrlRules } from "../contract/driver/server-driver.js";
import { conflictError, normalizeSslMode, parseTlsParameters } from "./driver/url-settings.js";

export const mysqlUrls: UrlRules = {
  schemes: ["mysql", "mariadb"],
  parameters: ["ssl", "ssl-mode", "sslaccept", "allowPublicKeyRetrieval", "socketPath", "disableEval"],
  // Prisma's parameter is not needed, because each call has its own deadline, which includes connecting.
  ignored: ["connect_timeout"],
  normalize(query) {
    const { socket } = query;
    if (socket !== undefined) {
      if ("socketPath" in query) throw conflictError("socket", "socketPath");
      // Prisma allows a path in parentheses instead of percent-encoding.
      query["socketPath"] = socket.replace(/^\((.*)\)$/s, "$1");
      delete query["socket"];
    }
    // The call only validates: it throws for conflicting parameters and for values that could disable TLS.
    parseTlsParameters(normalizeSslMode(query));
  },
};
