import { aliased } from "../../model/aliases.js";
import type { Defect } from "../defect.js";
import * as broken from "./broken-names.js";

/** Defects in where the locks of a configuration are. */
export const nameDefects: Readonly<Record<string, Defect>> = {
  "lets the session determine the namespace of its locks": {
    harness: aliased("two roles", broken.inASpaceOfItsOwn),
    breaks: "names/aliases",
  },
  "uses whichever database a pooled connection has selected": {
    harness: aliased("a database that somebody selected", broken.nowAndThenElsewhere),
    breaks: "names/aliases",
  },
  "shares its locks with an alias but not its token counter": {
    harness: aliased("another namespace for the counter", broken.countsByItself),
    breaks: "names/aliases",
  },
  "rejects an alias with a raw error instead of a configuration error": {
    harness: aliased("a table of somebody else's", broken.failsSomehow),
    breaks: "names/aliases",
  },
};
