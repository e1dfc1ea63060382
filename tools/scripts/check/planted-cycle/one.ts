import type { Other } from "./other.js";

/** Part of a deliberate import cycle, which layers.mjs must detect. */
export interface One {
  readonly other: Other;
}
