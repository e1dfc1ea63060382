import type { FrameReader } from "../frames/frame-reader.js";
import type { RequestWriter } from "./request-writer.js";

/** An entry in a node's access control list, which holds the permissions of one identity. */
export interface Acl {
  /** A bit mask of READ (1), WRITE (2), CREATE (4), DELETE (8) and ADMIN (16). */
  readonly perms: number;
  readonly scheme: string;
  readonly id: string;
}

/** Gives all permissions to all clients. */
export const openAcl: readonly Acl[] = [{ perms: 31, scheme: "world", id: "anyone" }];

export function writeAcl(request: RequestWriter, acl: readonly Acl[]): RequestWriter {
  request.int(acl.length);
  for (const { perms, scheme, id } of acl) request.int(perms).text(scheme).text(id);
  return request;
}

export function readAcl(reply: FrameReader): readonly Acl[] {
  return reply.list(() => ({ perms: reply.int(), scheme: reply.text(), id: reply.text() }));
}
