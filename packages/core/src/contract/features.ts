/**
 * Something that only some backends can do: `mode: "shared"`, a `limit` above 1, `expireIn`, tickets and locks under an
 * id, `downgrade`, and `wantedSignal` on an exclusive lock.
 */
export type Feature = "readers" | "semaphores" | "cooldowns" | "tickets" | "downgrade" | "wantedSignal";

export const features: readonly Feature[] = [
  "readers",
  "semaphores",
  "cooldowns",
  "tickets",
  "downgrade",
  "wantedSignal",
];
