import { createLocks } from "@dlock/core";

const slotCount = 16_384;
const callers = 64;

/**
 * Locks one key in each hash slot, so that every slot has its token counter, as on servers that have been in use for a
 * while. Without the counter, a quorum needs a second round trip.
 */
export async function warmSlots(url: string): Promise<void> {
  const tagsBySlot = new Map<number, string>();
  for (let tag = 0; tagsBySlot.size < slotCount; tag++) tagsBySlot.set(crc16(String(tag)) % slotCount, String(tag));
  // The callers share the iterator, so each tag is used once.
  const tags = tagsBySlot.values();
  const locks = await createLocks(url);
  const runCaller = async (): Promise<void> => {
    for (const tag of tags) await locks.withLock(`{${tag}}`, () => {});
  };
  try {
    await Promise.all(Array.from({ length: callers }, runCaller));
  } finally {
    await locks.close();
  }
}

/** CRC-16/XMODEM, from which Redis derives the slot of a hash tag. */
function crc16(text: string): number {
  let crc = 0;
  for (const byte of Buffer.from(text)) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1) & 0xffff;
  }
  return crc;
}
