import { hashSlotCount } from "../keys/hash-slot.js";

/**
 * Redis Cluster is designed for at most this many nodes. We open a connection to each, so a larger reply is rejected.
 */
const maxNodes = 1_000;

export function isSlotList(reply: unknown): reply is readonly SlotRange[] {
  return Array.isArray(reply) && reply.every(isRange) && nodesIn(reply as readonly SlotRange[]).size <= maxNodes;
}

/** A range of slots and the nodes that serve it, primary first. */
export type SlotRange = readonly [
  first: number,
  last: number,
  ...nodes: (readonly [host: string | null, port: number, id?: string])[],
];

/**
 * Resolves a node's address in a CLUSTER SLOTS reply. `responder` is the address of the node that replied.
 *
 * An empty host means that the responder does not know its own address, so we use the host and port that we reached it
 * at. A null host means that the node is on the responder's host.
 */
export function addressOfNode(
  [host, port]: readonly [host: string | null, port: number, id?: string],
  responder: { readonly host?: string | undefined; readonly port?: number | undefined },
): readonly [host: string, port: number] {
  return host === "" ? [responder.host ?? "", responder.port ?? port] : [host ?? responder.host ?? "", port];
}

/**
 * Returns a fingerprint that is equal for two slot maps with the same primaries. It uses node IDs, because nodes may
 * see each other under different addresses.
 */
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
  // A node that does not know its own address reports "" or null.
  return (host === null || typeof host === "string") && isIndex(port, 65_535);
}

function isIndex(value: unknown, max: number): boolean {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) <= max;
}
