import type { LockMode } from "@dlock/core";
import type { Markers } from "./markers.js";

/** The kind of lock that a claim requests. Other claims read it from the name of the claim's node. */
export interface LockKind {
  readonly mode: LockMode;
  /** The number of permits of a semaphore, or 1 for any other lock. */
  readonly limit: number;
}

/** A child of a lock node that holds the lock or waits for it. */
export interface QueueNode extends LockKind {
  readonly name: string;
  /** The sequence number from the server, or `-Infinity` for the sole node, which sorts before all others. */
  readonly sequence: number;
  /** For a downgraded hold, the czxid of the exclusive node that this node replaced. */
  readonly replacedCzxid: bigint | undefined;
}

/**
 * The name of the sole node, which all claims with `order: "none"` race to create. Curator also sorts it first, because
 * no number follows its `lock-`.
 */
export const soleNodeName = "lock-";
/** The server's sequence counter either stops at this value or overflows to negative numbers. */
const maxSequence = 2 ** 31 - 1;
/** Matches the name suffix of Curator's mutex, Curator's read-write lock and kazoo's locks. Any prefix is allowed. */
const sequential = /(?:lock-|__)(-\d{9,10}|\d{10})$/;
/** Matches a reader of Curator's or kazoo's read-write lock. */
const reader = /__(?:READ|rlock)__-?\d+$/;
const permit = /-limit-([1-9]\d{0,15})-lock--?\d+$/;
/** The pattern covers the whole guid, because the guid's last group may be all digits and look like a czxid. */
const downgraded = /^_c_[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}-([1-9]\d{0,18})-__(?:READ|rlock)__-?\d+$/;

/** The longest node name is that of a downgraded hold: `_c_<uuid>-<czxid>-__rlock__<number>`. */
export const maxNameBytes: number = "_c_".length + 36 + 1 + 19 + "-__rlock__".length + 11;

/** Returns a node's name without the sequence number, which the server appends. */
export function unnumberedName(guid: string, { mode, limit }: LockKind, markers: Markers): string {
  const kind = limit === 1 ? markers.exclusive : `limit-${limit}-lock-`;
  return `_c_${guid}-${mode === "shared" ? markers.shared : kind}`;
}

/** Returns the name of the reader node that replaces an exclusive node. It keeps the sequence number. */
export function downgradedName(
  guid: string,
  { name, czxid }: { readonly name: string; readonly czxid: bigint },
  markers: Markers,
): string {
  return `_c_${guid}-${czxid}-${markers.shared}${sequential.exec(name)?.[1]}`;
}

/** Returns the queue nodes among the children, sorted by sequence number. Unrelated children are ignored. */
export function queueNodesIn(children: readonly string[]): QueueNode[] {
  return children.flatMap((name) => parseQueueNode(name) ?? []).toSorted(bySequence);
}

/** Parses a node's name. Returns `undefined` if the name is not that of a queue node. */
export function parseQueueNode(name: string): QueueNode | undefined {
  // Every change of holder parses the whole queue. Spreading defaults into these objects would be much slower.
  if (name === soleNodeName) {
    return { name, sequence: Number.NEGATIVE_INFINITY, mode: "exclusive", limit: 1, replacedCzxid: undefined };
  }
  const digits = sequential.exec(name)?.[1];
  if (digits === undefined) return undefined;
  const sequence = Number(digits);
  if (!reader.test(name)) {
    const limit = Number(permit.exec(name)?.[1] ?? 1);
    return { name, sequence, mode: "exclusive", limit, replacedCzxid: undefined };
  }
  const czxid = downgraded.exec(name)?.[1];
  return { name, sequence, mode: "shared", limit: 1, replacedCzxid: czxid === undefined ? undefined : BigInt(czxid) };
}

/** Appended to a node's data to revoke its hold. Owner labels cannot contain this character. */
export const revokedSuffix = "\0";

/** Returns the owner's label from the data of any node in a queue. */
export function ownerLabel(name: string, data: Uint8Array): string {
  const [text = ""] = Buffer.from(data).toString().split(revokedSuffix, 1);
  return name === soleNodeName ? text.replace(/^[\da-f-]{36} /, "") : text;
}

/** True if the sequence numbers alone give the arrival order, which holds until the server's counter overflows. */
export function isOrderedBySequence(nodes: readonly QueueNode[]): boolean {
  return nodes.every(({ name, sequence, mode, replacedCzxid }, index) => {
    const isUsual = name === soleNodeName || (sequence >= 0 && sequence < maxSequence);
    const before = nodes[index - 1];
    // A holder of Curator's write lock that also takes the read lock has two nodes with the same number.
    const isPair = before?.mode === "exclusive" && mode === "shared" && replacedCzxid === undefined;
    return isUsual && (isPair || sequence !== before?.sequence);
  });
}

function bySequence(a: QueueNode, b: QueueNode): number {
  return a.sequence - b.sequence || Number(a.mode === "shared") - Number(b.mode === "shared");
}
