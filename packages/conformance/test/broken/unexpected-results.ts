import { judge, laws, type Harness, type LawTest } from "@dlock/conformance";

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
    } else if (!(await isBroken(harness, test))) unexpected.push(`${test.id}: passed unexpectedly`);
  }
  return unexpected;
}

/** A machine stall can hide a defect, so an unexpected pass is also retried after a stall. */
function isBroken({ timing }: Harness, { title, attempt }: LawTest): Promise<boolean> {
  const { ttl = 400, slack = 300 } = timing ?? {};
  return judge(Math.min(ttl / 3, slack), `not broken: ${title}`, async () => {
    for (let round = 0; round < tries; round++) {
      // Never stretch the timings: a defect has fixed delays, so the test would pass with longer timeouts.
      const error: unknown = await attempt().catch((reason: unknown) => reason);
      if (error !== undefined) return true;
    }
    throw new Error("passed unexpectedly");
  }).catch(() => false);
}
