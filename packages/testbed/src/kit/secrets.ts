import { inspect } from "node:util";

/** An @ in a secret can be distinguished from the @ before the host only if it is percent-encoded. */
export const secrets: readonly string[] = [
  "hunter2",
  "pa@hunter2",
  "pa/hunter2",
  "pa?hunter2",
  "pa&hunter2",
  "pa:hunter2",
  "12345:hunter2",
];

/** Returns all that a log could show of an error, also with its percent-encoding undone. */
export function everyView(error: unknown): string {
  const all = inspect(error, { depth: 10, showHidden: true, maxStringLength: null });
  const views = [all, JSON.stringify(error), String(error)].join("\n");
  return `${views}\n${views.replace(/(?:%[\da-f]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll("%", ""), "hex").toString())}`;
}

/** Resolves with the error that `work` throws or rejects with. */
export async function failureOf(work: () => unknown): Promise<unknown> {
  try {
    await work();
  } catch (error) {
    return error;
  }
  throw new Error("it was not refused");
}
