import type { FrameReader } from "../frames/frame-reader.js";

/** The fields of a node's metadata that dlock uses. */
export interface Stat {
  /** The id of the transaction that created the node. */
  readonly czxid: bigint;
  /** When the node was created, in Unix milliseconds on the leader's clock. */
  readonly ctime: number;
  /** When the node's data last changed, on the same clock. */
  readonly mtime: number;
  /** How many times the node's data has changed. */
  readonly version: number;
  /** How many times the node's ACL has changed. */
  readonly aversion: number;
  /** The id of the session that owns the node, or 0 if the node is not ephemeral. */
  readonly ephemeralOwner: bigint;
  readonly dataLength: number;
  readonly numChildren: number;
}

export function readStat(reply: FrameReader): Stat {
  const czxid = reply.long();
  // Skip `mzxid`.
  const [ctime, mtime] = [Number(reply.skip(8).long()), Number(reply.long())];
  const version = reply.int();
  // Skip `cversion`.
  const aversion = reply.skip(4).int();
  const stat = {
    czxid,
    ctime,
    mtime,
    version,
    aversion,
    ephemeralOwner: reply.long(),
    dataLength: reply.int(),
    numChildren: reply.int(),
  };
  // Skip `pzxid`.
  reply.skip(8);
  return stat;
}
