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

/** The id of a claim that only shows what its provider can do. None of its methods is ever called. */
export const probeId = "00000000-0000-4000-8000-000000000000";
