import { lock } from "proper-lockfile";
import type { OpenLocker } from "../locker.js";

/** proper-lockfile in the folder of the SQLite file. Without `realpath: false`, each key would need an existing file. */
export const open: OpenLocker = (url) => ({
  acquire: (key) => lock(`${url.replace(/^sqlite:/, "")}.${key}`, { realpath: false }),
  close: async () => {},
});
