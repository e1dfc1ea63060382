import { modelHarness } from "../../model/model-harness.js";
import { withProvider } from "../../model/with-provider.js";
import type { Defect } from "../defect.js";
import * as broken from "./broken-text.js";

/** Defects in how keys, labels and prefixes are stored. */
export const textDefects: Readonly<Record<string, Defect>> = {
  "strips invisible characters from keys": {
    harness: () => modelHarness({ store: new broken.StripsInvisibleCharacters() }),
    breaks: "text/held-at-once",
    also: { "distinct keys also collide in these tests": ["text/shown", "text/prefixes"] },
  },
  "normalises keys": {
    harness: () => modelHarness({ store: new broken.NormalisesKeys() }),
    breaks: "text/held-at-once",
    also: { "distinct keys also collide in these tests": ["text/shown", "text/prefixes", "input/keys"] },
  },
  "reports owner labels in Latin-1": {
    harness: () => withProvider(broken.showsLatin1),
    breaks: "text/shown",
  },
  "strips the start of a key that resembles its own prefix": {
    harness: () => modelHarness({ store: new broken.TakesPrefixesOff() }),
    breaks: "text/prefixes",
  },
  "sanitizes invalid strings instead of rejecting them": {
    harness: () => withProvider(broken.sanitizesStrings),
    breaks: "text/refused",
  },
};
