import { FrameReader } from "../frames/frame-reader.js";

/** The xid that marks a frame as a watch event instead of a reply. */
export const watchXid = -1;

/** A frame that arrives after the connect response: a reply or a watch event. */
export interface Reply {
  /** The id of the matching request, or `watchXid`. */
  readonly xid: number;
  /**
   * The last transaction that the server had applied. For a write, this is the write's own transaction, because a
   * single thread applies each write and builds its reply before it applies the next.
   */
  readonly zxid: bigint;
  /** The error code, or 0 on success. */
  readonly code: number;
  /** A reader positioned after the header. */
  readonly body: FrameReader;
}

/** Parses the reply header. Throws if the frame is too short. */
export function readReply(frame: Buffer): Reply {
  const body = new FrameReader(frame);
  return { xid: body.int(), zxid: body.long(), code: body.int(), body };
}

/** Reads the path of a watch event. Throws if the event is malformed. */
export function readWatchedPath({ body }: Reply): string {
  return body.skip(8).text();
}
