import assert from "node:assert/strict";
import type { Holder } from "../harness/holder.js";
import type { TestContext } from "./law-context.js";

/** Starts a holder process, which is killed when the test ends. */
export async function spawn(context: TestContext): Promise<Holder> {
  assert.ok(context.harness.spawn);
  const holder = await context.harness.spawn();
  // An uncaught error in the process fails the test, whatever the test is about.
  context.finally(() => holder.kill().catch((error: unknown) => context.reportFailure(error)));
  return holder;
}
