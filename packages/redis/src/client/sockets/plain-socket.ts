import { connect, type NetConnectOpts, type Socket } from "node:net";

const mostAtOnce = 2 ** 14;

/**
 * Opens a plaintext socket that reads into one reusable buffer and emits `data` directly. By default Node would
 * allocate 64 kB for each reply and pass it through the stream's queue.
 */
export function connectPlainly(where: NetConnectOpts): Socket {
  const callback = (length: number, buffer: Uint8Array): boolean => {
    // Copy the data, because the driver keeps incomplete replies and the buffer is reused.
    socket.emit("data", Buffer.from(buffer.subarray(0, length)));
    return true;
  };
  const socket = connect({ ...where, onread: { buffer: Buffer.allocUnsafeSlow(mostAtOnce), callback } });
  return socket;
}
