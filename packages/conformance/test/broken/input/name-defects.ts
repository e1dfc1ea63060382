import { aliased } from "../../model/aliases.js";
import type { Defect } from "../defect.js";
import * as broken from "./broken-names.js";

/** Defects in how a configuration maps to a lock namespace. */
export const nameDefects: Readonly<Record<string, Defect>> = {
  "lets the session determine the namespace of its locks": {
    harness: aliased("two roles", broken.inSeparateNamespace),
    breaks: "names/aliases",
  },
  "uses whichever database a pooled connection has selected": {
    harness: aliased("a database that somebody selected", broken.sometimesInOtherDatabase),
    breaks: "names/aliases",
  },
  "shares its locks with an alias but not its token counter": {
    harness: aliased("another namespace for the counter", broken.usesSeparateCounter),
    breaks: "names/aliases",
  },
  "rejects an alias with a raw error instead of a configuration error": {
    harness: aliased("a table of somebody else's", broken.failsWithRawError),
    breaks: "names/aliases",
  },
};
