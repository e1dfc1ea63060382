import type { Other } from "./other.js";

/** Stands in a circle, which the check of the rooms has to find. */
export interface One {
  readonly other: Other;
}
