import { Socket } from "node:net";
import { vi } from "vitest";

/**
 * Counts the round trips to the server at `url` that complete while `work` runs. A round trip ends when a socket that
 * has written receives data, so the count does not depend on timing or on how a reply is split into chunks.
 */
export async function countRoundTrips(url: string, work: () => Promise<unknown>): Promise<number> {
  const port = Number(new URL(url).port);
  const answeredBytes = new Map<Socket, number>();
  let count = 0;
  // oxlint-disable-next-line typescript/unbound-method
  const { push } = Socket.prototype;
  const spy = vi.spyOn(Socket.prototype, "push").mockImplementation(function (this: Socket, chunk, encoding) {
    if (chunk !== null && this.remotePort === port && this.bytesWritten > (answeredBytes.get(this) ?? 0)) {
      answeredBytes.set(this, this.bytesWritten);
      count += 1;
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
