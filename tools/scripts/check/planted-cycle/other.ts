import type { One } from "./one.js";

export interface Other {
  readonly one: One;
}
