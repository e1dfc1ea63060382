import { inspect } from "node:util";

export const body = "MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQDh7nq2";
const pem = `-----BEGIN PRIVATE KEY-----\n${body}\n${body}\n-----END PRIVATE KEY-----\n`;
/**
 * Each secret comes with the part that must not appear in an error. Searching for the whole secret would miss a leak,
 * because a message may cut it short or split it at a URL's delimiter.
 */
export const secrets: readonly (readonly [secret: string, forbidden: string])[] = [
  ["hunter2", "hunter2"],
  ["hunter2@home", "hunter2"],
  ["hunter2/or/not", "hunter2"],
  ["a b hunter2", "hunter2"],
  ["pa:hunter2", "hunter2"],
  ["12345:hunter2", "hunter2"],
  ["pa?hunter2", "hunter2"],
  ["pa&hunter2", "hunter2"],
  ["pa#hunter2", "hunter2"],
  ["'hunter2\"", "hunter2"],
  ["hün🔒ter2", "ter2"],
  ["${hunter2-x}", "hunter2-x"],
  [pem, body],
  [JSON.stringify({ key: pem }), body],
];

/** Returns the error as a person, a logger or a program would show it. */
export function everyView(error: unknown): string {
  const all = inspect(error, { depth: 10, showHidden: true, maxStringLength: null, breakLength: Infinity });
  const json = JSON.stringify(error, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
  const views = [all, json, String(error), (error as Error).stack ?? ""];
  for (let each = error; each instanceof Error; each = each.cause) {
    const own = each as Error & { readonly value?: unknown; readonly accepted?: unknown; readonly field?: unknown };
    views.push(own.message, own.stack ?? "", String(own.value), String(own.accepted), String(own.field));
  }
  return views.flatMap((view) => [view, decoded(view)]).join("\n");
}

function decoded(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (bytes) => Buffer.from(bytes.replaceAll("%", ""), "hex").toString());
}

/** Resolves with the error of `work`. */
export async function failureOf(work: () => unknown): Promise<unknown> {
  try {
    await work();
  } catch (error) {
    return error;
  }
  throw new Error("it was not refused");
}
