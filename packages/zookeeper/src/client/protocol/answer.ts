import { FrameReader } from "../frames/frame-reader.js";

/** The number of a frame that tells of a change, and answers no request. */
export const watchXid = -1;

/** A frame of a connection that was greeted. */
export interface Answer {
  /** The number of the request that it answers, or `watchXid`. */
  readonly xid: number;
  /**
   * The last transaction that the server had applied. For a write that is its own: the server builds the reply in the thread that
   * applies all writes, before it applies the next one.
   */
  readonly zxid: bigint;
  /** 0 means no error. */
  readonly code: number;
  /** Reads what follows. */
  readonly body: FrameReader;
}

/** Throws if the frame is too short. */
export function readAnswer(frame: Buffer): Answer {
  const body = new FrameReader(frame);
  return { xid: body.int(), zxid: body.long(), code: body.int(), body };
}

/** Reads the path of a watch event. Throws if the frame is no such event. */
export function readWatchedPath({ body }: Answer): string {
  return body.skip(8).text();
}
