import { judge, laws, type Harness, type LawTest } from "@dlock/conformance";

/** Number of attempts. Laws that depend on the moment at which something happens are not broken each time. */
const tries = 5;

/**
 * Runs the chosen laws, one after the other, on a provider that should break just the `expected` ones. Resolves with a line for each law with
 * another result.
 */
export async function findSurprises(
  harness: Harness,
  expected: readonly string[],
  isChosen: (id: string) => boolean,
): Promise<readonly string[]> {
  const surprises: string[] = [];
  for (const law of laws(harness)) {
    if (law.skip !== undefined || !isChosen(law.id)) continue;
    if (!expected.includes(law.id)) {
      await law.run().catch((error: unknown) => surprises.push(`${law.id}: ${String(error)}`));
    } else if (!(await isBroken(harness, law))) surprises.push(`${law.id}: obeyed`);
  }
  return surprises;
}

/** A machine that stood still can hide a defect, so this too is judged again after a stall. */
function isBroken({ timing }: Harness, { title, attempt }: LawTest): Promise<boolean> {
  const { ttl = 400, slack = 300 } = timing ?? {};
  return judge(Math.min(ttl / 3, slack), `not broken: ${title}`, async () => {
    for (let round = 0; round < tries; round++) {
      // Always with the normal times: a defect has fixed times, and with longer ones the law would be obeyed.
      const error: unknown = await attempt().catch((reason: unknown) => reason);
      if (error !== undefined) return true;
    }
    throw new Error("obeyed");
  }).catch(() => false);
}
