import { connect, type NetConnectOpts, type Socket } from "node:net";

const readBufferBytes = 2 ** 14;

/**
 * Opens a plaintext socket that reads into one reusable buffer and emits `data` directly. By default Node would
 * allocate 64 kB for each reply and pass it through the stream's queue.
 */
export function connectPlaintext(address: NetConnectOpts): Socket {
  const callback = (length: number, buffer: Uint8Array): boolean => {
    // Copy the data, because the driver keeps incomplete replies and the buffer is reused.
    socket.emit("data", Buffer.from(buffer.subarray(0, length)));
    return true;
  };
  const socket = connect({ ...address, onread: { buffer: Buffer.allocUnsafeSlow(readBufferBytes), callback } });
  return socket;
}
