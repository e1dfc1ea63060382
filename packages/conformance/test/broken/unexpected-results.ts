import { laws, type Harness, type LawTest } from "@dlock/conformance";

/** A timing-dependent test does not detect a defect on every attempt. */
const tries = 5;

/**
 * Runs the chosen conformance tests sequentially on a provider that should fail exactly the `expected` ones. Resolves
 * with one line for each unexpected result.
 */
export async function findUnexpectedResults(
  harness: Harness,
  expected: readonly string[],
  isChosen: (id: string) => boolean,
): Promise<readonly string[]> {
  const unexpected: string[] = [];
  for (const test of laws(harness)) {
    if (test.skip !== undefined || !isChosen(test.id)) continue;
    if (!expected.includes(test.id)) {
      await test.run().catch((error: unknown) => unexpected.push(`${test.id}: ${String(error)}`));
    } else if (!(await isBroken(test))) unexpected.push(`${test.id}: passed unexpectedly`);
  }
  return unexpected;
}

async function isBroken({ attempt }: LawTest): Promise<boolean> {
  for (let round = 0; round < tries; round++) {
    const error: unknown = await attempt().catch((reason: unknown) => reason);
    if (error !== undefined) return true;
  }
  return false;
}
