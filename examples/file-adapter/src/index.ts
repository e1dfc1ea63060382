import type { LockProvider } from "@dlock/core";
import { checkRequest, type ProviderEntry } from "@dlock/core/adapter";
import { folderOf } from "./config/url.js";
import { FileClaim } from "./lock/file-claim.js";

const guarantees: LockProvider["guarantees"] = {
  exclusion: "host",
  failover: "none",
  fencing: "best-effort",
  alive: "lease",
  order: "none",
  waiting: "poll",
  modes: ["exclusive"],
};

/** The adapter's only export. dlock calls it for an entry like `{ "url": "file:./locks", "adapter": "dlock-file" }`. */
export function createProvider(entry: ProviderEntry): LockProvider {
  const folder = folderOf(entry);
  return {
    guarantees,
    claim(request) {
      checkRequest(guarantees, request);
      return new FileClaim(folder, request);
    },
  };
}
