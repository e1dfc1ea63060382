import type { LockMode } from "@dlock/core";
import type { Markers } from "./markers.js";

/** The kind of lock that a claim asks for. Others in the queue read it from the name of the claim's node. */
export interface LockKind {
  readonly mode: LockMode;
  /** The number of permits of a semaphore; 1 for every other lock. */
  readonly limit: number;
}

/** A child of a lock node that holds the lock or waits for it. */
export interface QueueNode extends LockKind {
  readonly name: string;
  /** The number that the server gave it; `-Infinity` for the sole node, which is before all others. */
  readonly sequence: number;
  /** The czxid of the exclusive node that this one took the place of, if it is a downgraded hold. */
  readonly replacedCzxid: bigint | undefined;
}

/** The node that a claim with `order: "none"` makes to get the lock. Curator sorts it first too, as no number follows its `lock-`. */
export const soleNodeName = "lock-";
/** The server's counter stops here, or goes on below zero. */
const maxSequence = 2 ** 31 - 1;
/** The end of a name by Curator, by its read-write lock or by kazoo; anything may be before it. */
const sequential = /(?:lock-|__)(-\d{9,10}|\d{10})$/;
/** A reader of Curator's read-write lock, or of kazoo's. */
const reader = /__(?:READ|rlock)__-?\d+$/;
const permit = /-limit-([1-9]\d{0,15})-lock--?\d+$/;
/** The whole guid has to match, as its last part may be nothing but digits. */
const downgraded = /^_c_[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}-([1-9]\d{0,18})-__(?:READ|rlock)__-?\d+$/;

/** The longest name of a claim's node, that of a downgraded hold: `_c_<uuid>-<czxid>-__rlock__<number>`. */
export const maxNameBytes: number = "_c_".length + 36 + 1 + 19 + "-__rlock__".length + 11;

/** Returns the name of a node without the number, which the server adds. */
export function unnumberedName(guid: string, { mode, limit }: LockKind, markers: Markers): string {
  const kind = limit === 1 ? markers.exclusive : `limit-${limit}-lock-`;
  return `_c_${guid}-${mode === "shared" ? markers.shared : kind}`;
}

/** Returns the name of the reader that takes the place of an exclusive node. It keeps the node's number. */
export function downgradedName(
  guid: string,
  { name, czxid }: { readonly name: string; readonly czxid: bigint },
  markers: Markers,
): string {
  return `_c_${guid}-${czxid}-${markers.shared}${sequential.exec(name)?.[1]}`;
}

/** Returns the children that are in the queue, by their numbers. Other children have nothing to do with the lock. */
export function queueNodesIn(children: readonly string[]): QueueNode[] {
  return children.flatMap((name) => parseQueueNode(name) ?? []).toSorted(bySequence);
}

/** Returns `undefined` if no node of this name can be in a queue. */
export function parseQueueNode(name: string): QueueNode | undefined {
  const exclusive = { name, mode: "exclusive", limit: 1, replacedCzxid: undefined } as const;
  if (name === soleNodeName) return { ...exclusive, sequence: Number.NEGATIVE_INFINITY };
  const [, digits] = sequential.exec(name) ?? [];
  if (digits === undefined) return undefined;
  const sequence = Number(digits);
  if (!reader.test(name)) return { ...exclusive, sequence, limit: Number(permit.exec(name)?.[1] ?? 1) };
  const [, czxid] = downgraded.exec(name) ?? [];
  const replacedCzxid = czxid === undefined ? undefined : BigInt(czxid);
  return { ...exclusive, sequence, mode: "shared", replacedCzxid };
}

/** Stands behind the data of a node whose hold was revoked. No label has this character. */
export const revokedMark = "\0";

/** Returns the owner's label from the data of any node in a queue. */
export function ownerLabel(name: string, data: Uint8Array): string {
  const [text = ""] = Buffer.from(data).toString().split(revokedMark, 1);
  return name === soleNodeName ? text.replace(/^[\da-f-]{36} /, "") : text;
}

/** True if the numbers alone tell who came first. That is so until the server's counter is used up. */
export function isOrderedBySequence(nodes: readonly QueueNode[]): boolean {
  return nodes.every(({ name, sequence, mode, replacedCzxid }, index) => {
    const isUsual = name === soleNodeName || (sequence >= 0 && sequence < maxSequence);
    const before = nodes[index - 1];
    // A holder of Curator's write lock that takes the read lock too has two nodes with one number.
    const isPair = before?.mode === "exclusive" && mode === "shared" && replacedCzxid === undefined;
    return isUsual && (isPair || sequence !== before?.sequence);
  });
}

function bySequence(one: QueueNode, other: QueueNode): number {
  return one.sequence - other.sequence || Number(one.mode === "shared") - Number(other.mode === "shared");
}
