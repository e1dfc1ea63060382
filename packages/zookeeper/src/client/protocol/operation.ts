import { type Acl, writeAcl } from "./acl.js";
import type { FrameReader } from "../frames/frame-reader.js";
import { codes } from "./operation-codes.js";
import { RequestWriter } from "./request-writer.js";
import { readStat, type Stat } from "./stat.js";

/** One request to the server, and how its answer is read. It serves for one call only. */
export interface Operation<Result> {
  readonly name: string;
  readonly request: Buffer;
  /** True if the leader takes part in it, so that an answer proves that the leader still has the session. */
  readonly throughLeader: boolean;
  /** `zxid`: the last transaction that the server had seen; for a write, its own. */
  readonly read: (answer: FrameReader, zxid: bigint) => Result;
}

/** Ephemeral nodes end with their session. The server adds a number to the name of a sequential node, and removes an empty container. */
export type NodeKind = "persistent" | "sequential" | "ephemeral" | "ephemeral-sequential" | "container";

/** A node that was made, with the transaction that made it. */
export interface CreatedNode {
  /** A sequential node's path ends in the number that the server gave it. */
  readonly path: string;
  readonly czxid: bigint;
}

const flags = { persistent: 0, ephemeral: 1, sequential: 2, "ephemeral-sequential": 3, container: 4 } as const;
/** The type of a transaction's result that is an error. */
const failed = -1;

/** Returns the operation for a request that the leader takes part in. */
export function write<Result>(
  name: string,
  request: RequestWriter,
  read: Operation<Result>["read"],
): Operation<Result> {
  return { name, request: request.end(), throughLeader: true, read };
}

/** Returns the operation for a request that any server answers by itself. */
export function query<Result>(
  name: string,
  request: RequestWriter,
  read: Operation<Result>["read"],
): Operation<Result> {
  return { name, request: request.end(), throughLeader: false, read };
}

/** Writes what a node is made of. */
export function writeNode(
  request: RequestWriter,
  path: string,
  data: Uint8Array,
  kind: NodeKind,
  acl: readonly Acl[],
): RequestWriter {
  return writeAcl(request.text(path).data(data), acl).int(flags[kind]);
}

/** Reads the state of a node. The server answers with `NO_NODE` if there is none. */
export function exists(path: string): Operation<Stat> {
  return query(`exists ${path}`, new RequestWriter(codes.exists).text(path).flag(false), readStat);
}

/** Ends the session. The server closes the connection after its answer. */
export function closeSession(): Operation<void> {
  return write("closeSession", new RequestWriter(codes.closeSession), () => {});
}

/** Checks in one transaction that all nodes exist. Reads one error code for each; 0 means no error. */
export function check(paths: readonly string[]): Operation<readonly number[]> {
  const request = new RequestWriter(codes.multi);
  for (const path of paths) beginStep(request, codes.check).text(path).int(-1);
  return transaction("multi", request);
}

/** Deletes one node and makes another, ephemeral one, in one transaction. Reads one error code for each; 0 means no error. */
export function replace(
  path: string,
  by: string,
  bytes: Uint8Array,
  acl: readonly Acl[],
): Operation<readonly number[]> {
  const request = new RequestWriter(codes.multi);
  beginStep(request, codes.delete).text(path).int(-1);
  writeNode(beginStep(request, codes.create), by, bytes, "ephemeral", acl);
  return transaction(`replace ${path}`, request);
}

function transaction(name: string, steps: RequestWriter): Operation<readonly number[]> {
  return write(name, steps.int(-1).flag(true).int(-1), readErrorCodes);
}

function beginStep(request: RequestWriter, code: number): RequestWriter {
  return request.int(code).flag(false).int(-1);
}

function readErrorCodes(answer: FrameReader): readonly number[] {
  const results: number[] = [];
  for (;;) {
    const [type, isLast] = [answer.int(), answer.flag()];
    answer.skip(4);
    if (isLast) return results;
    results.push(type === failed ? answer.int() : 0);
    if (type === codes.create) answer.text();
    else if (type !== failed && type !== codes.check && type !== codes.delete) {
      throw new RangeError(`a result of type ${type}`);
    }
  }
}
