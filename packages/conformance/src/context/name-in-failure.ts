import assert from "node:assert/strict";

/** Runs `work`, and prefixes the message of any failure with `name`, to show which of many inputs failed. */
export async function nameInFailure(name: string, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const shown = name.length > 100 ? `${name.slice(0, 50)} … ${name.slice(-20)}` : name;
    throw new assert.AssertionError({ message: `${JSON.stringify(shown)}: ${reason}` });
  }
}
