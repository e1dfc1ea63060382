import { isError, monotonicNow } from "@dlock/core/adapter";

const refusals = new WeakSet<Error>();

/** Records that a read-only server caused the error, and that the connections to that server are being replaced. */
export function markRefusedByFormerPrimary(error: Error): void {
  refusals.add(error);
}

export function wasRefusedByFormerPrimary(error: unknown): boolean {
  return isError(error) && refusals.has(error);
}

/**
 * Repeats an attempt once if a former primary refused it. Such a server keeps its connections open, so an idle process
 * learns of a switchover only from its next attempt, which may be a single try. A new connection reaches the new
 * primary.
 */
export async function retryOnNewPrimary<Result>(attempt: () => Promise<Result>, deadline: number): Promise<Result> {
  try {
    return await attempt();
  } catch (error) {
    if (!wasRefusedByFormerPrimary(error) || monotonicNow() >= deadline) throw error;
    return attempt();
  }
}
