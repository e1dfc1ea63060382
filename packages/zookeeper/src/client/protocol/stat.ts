import type { FrameReader } from "../frames/frame-reader.js";

/** The fields of a node's metadata that dlock uses. */
export interface Stat {
  /** The id of the transaction that created the node. */
  readonly czxid: bigint;
  /** When the node was created, in Unix milliseconds on the leader's clock. */
  readonly ctime: number;
  /** When the node's data last changed, on the same clock. */
  readonly mtime: number;
  /** How often the node's data has changed. */
  readonly version: number;
  /** How often the node's ACL has changed. */
  readonly aversion: number;
  /** The id of the session that owns the node, or 0 if the node is not ephemeral. */
  readonly ephemeralOwner: bigint;
  readonly dataLength: number;
  readonly numChildren: number;
}

export function readStat(answer: FrameReader): Stat {
  const czxid = answer.long();
  // Skip `mzxid`.
  const [ctime, mtime] = [Number(answer.skip(8).long()), Number(answer.long())];
  const version = answer.int();
  // Skip `cversion`.
  const aversion = answer.skip(4).int();
  const stat = {
    czxid,
    ctime,
    mtime,
    version,
    aversion,
    ephemeralOwner: answer.long(),
    dataLength: answer.int(),
    numChildren: answer.int(),
  };
  // Skip `pzxid`.
  answer.skip(8);
  return stat;
}
