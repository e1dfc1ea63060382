import { hashSlotCount } from "../keys/hash-slot.js";

/** Nodes of one cluster, at most: Redis is made for no more. There is a connection to each of them. */
const mostNodes = 1_000;

/** True if a cluster may answer CLUSTER SLOTS with this. */
export function isSlotList(answer: unknown): answer is readonly SlotRange[] {
  return Array.isArray(answer) && answer.every(isRange) && nodesIn(answer as readonly SlotRange[]).size <= mostNodes;
}

/** Slots with the same nodes. The primary comes first. */
export type SlotRange = readonly [
  first: number,
  last: number,
  ...nodes: (readonly [host: string | null, port: number, id?: string])[],
];

/**
 * Returns the address of a node in a list of slots. `own`: that of the node that answered. One that does not know its own address has "" as the host, and is
 * reached where the answer came from, whatever port it names. Where the host is left out (null), all nodes are at the host of that one.
 */
export function addressOfNode(
  [host, port]: readonly [host: string | null, port: number, id?: string],
  own: { readonly host?: string | undefined; readonly port?: number | undefined },
): readonly [host: string, port: number] {
  return host === "" ? [own.host ?? "", own.port ?? port] : [host ?? own.host ?? "", port];
}

/** Returns a string that is equal for two lists if they give each slot to the same primary. It has node ids, because nodes may see different addresses. */
export function slotOwnersOf(ranges: readonly SlotRange[]): string {
  const owners = ranges.map(([first, last, primary]) => `${first}-${last} ${primary?.[2] ?? primary?.join(":")}`);
  return owners.toSorted().join();
}

function nodesIn(ranges: readonly SlotRange[]): ReadonlySet<string> {
  return new Set(ranges.flatMap(([, , ...nodes]) => nodes.map(([host, port]) => `${host}:${port}`)));
}

function isRange(range: unknown): boolean {
  if (!Array.isArray(range)) return false;
  const [first, last, ...nodes] = range as readonly unknown[];
  return isIndex(first, hashSlotCount - 1) && isIndex(last, hashSlotCount - 1) && nodes.every(isNode);
}

function isNode(node: unknown): boolean {
  if (!Array.isArray(node)) return false;
  const [host, port] = node as readonly unknown[];
  // A node that does not know its own address answers with "" or null.
  return (host === null || typeof host === "string") && isIndex(port, 65_535);
}

function isIndex(value: unknown, most: number): boolean {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) <= most;
}
