import type { Settings } from "../../config/options.js";

/**
 * The text before the sequence number in a node's name. Curator and kazoo wait only for nodes with their own markers.
 */
export interface Markers {
  readonly exclusive: string;
  readonly shared: string;
}

/** The markers for each value of the option `curator`. */
export const markersOf: Readonly<Record<Settings["curator"], Markers>> = {
  mutex: { exclusive: "lock-", shared: "__READ__" },
  "read-write": { exclusive: "__WRIT__", shared: "__READ__" },
  kazoo: { exclusive: "__lock__", shared: "__rlock__" },
};

const marked = /(lock-|__(?:WRIT|READ|lock|rlock)__)-?\d+$/;

/**
 * Returns the `curator` value that matches a node's name, or `undefined` if `own` matches it. Curator's reader nodes
 * match both `mutex` and `read-write`.
 */
export function otherLibraryOf(name: string, own: Settings["curator"]): Settings["curator"] | undefined {
  const [, marker] = marked.exec(name) ?? [];
  const matches = (value: Settings["curator"]): boolean =>
    markersOf[value].exclusive === marker || markersOf[value].shared === marker;
  return matches(own) ? undefined : (["read-write", "mutex", "kazoo"] as const).find(matches);
}
