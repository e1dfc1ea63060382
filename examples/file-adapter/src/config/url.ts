import { LockConfigError } from "@dlock/core";
import { checkFields, type ProviderEntry } from "@dlock/core/adapter";

/** Returns the folder in the entry's URL. Throws `LockConfigError` for an invalid URL or an unknown option. */
export function folderOf(entry: ProviderEntry): string {
  checkFields("entry", entry, ["url"]);
  const folder = /^file:(.+)$/i.exec(entry.url)?.[1];
  if (folder === undefined) throw new LockConfigError("url", entry.url, "file: and the path of a folder");
  return folder;
}
