import { once } from "node:events";
import { isLockError } from "@dlock/core";
import { printable } from "@dlock/core/adapter";

/** True if a person reads the stream. */
export function isForPerson(stream: NodeJS.WriteStream, json: boolean | undefined): boolean {
  return stream.isTTY && !json;
}

/** Writes a line to stdout. Respects backpressure, so output does not pile up in memory when the reader is slow. */
export async function print(line: string): Promise<void> {
  if (!process.stdout.write(`${line}\n`)) await once(process.stdout, "drain");
}

/** Serializes a value as one line of JSON. Fencing tokens become decimal strings. */
export function toJson(value: unknown): string {
  return printable(JSON.stringify(value, (_, item: unknown) => (typeof item === "bigint" ? String(item) : item)));
}

/** Writes an error to stderr, as one line. */
export function report(error: unknown, json: boolean | undefined): void {
  const message = error instanceof Error ? error.message : String(error);
  const fields = isLockError(error) ? { code: error.code, key: error.key, helpUrl: error.helpUrl } : {};
  process.stderr.write(`${json ? toJson({ error: { ...fields, message } }) : `dlock: ${printable(message)}`}\n`);
}
