import { Socket } from "node:net";
import { vi } from "vitest";

/**
 * Counts the round trips to the server at `url` that complete while `work` runs. A round trip ends when a socket that
 * has written receives data, so the count does not depend on timing or on how a reply is split into chunks.
 *
 * On MySQL and MariaDB, it does depend on timing when a statement is prepared. `skipsPrepare` leaves that request out.
 */
export async function countRoundTrips(
  url: string,
  work: () => Promise<unknown>,
  { skipsPrepare = false } = {},
): Promise<number> {
  const port = Number(new URL(url).port);
  const answeredBytes = new Map<Socket, number>();
  let count = 0;
  // oxlint-disable-next-line typescript/unbound-method
  const { push } = Socket.prototype;
  const spy = vi.spyOn(Socket.prototype, "push").mockImplementation(function (this: Socket, chunk, encoding) {
    if (chunk !== null && this.remotePort === port && this.bytesWritten > (answeredBytes.get(this) ?? 0)) {
      answeredBytes.set(this, this.bytesWritten);
      if (!(skipsPrepare && isPrepareReply(chunk as Buffer))) count += 1;
    }
    return push.call(this, chunk, encoding);
  });
  try {
    await work();
    return count;
  } finally {
    spy.mockRestore();
  }
}

/** MySQL's reply to a prepare starts with a packet of 12 bytes that has the sequence ID 1 and the status 0. */
function isPrepareReply(chunk: Buffer): boolean {
  return chunk.subarray(0, 5).equals(Buffer.from([12, 0, 0, 1, 0]));
}
