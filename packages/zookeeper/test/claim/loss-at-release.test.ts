import { isSelected, openZooKeeper } from "@dlock/testbed";
import { acquireClaim, name } from "@dlock/testbed/kit";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { opener } from "../open-provider.js";

describe.runIf(isSelected("zookeeper"))("a release that finds no node", async () => {
  const zookeeper = await openZooKeeper();
  afterAll(() => zookeeper.stop());
  const open = opener((close) => onTestFinished(close));

  test.each([
    ["erased", false],
    ["lost", true],
  ])("reports the hold as %s if the presence of another claim is %s", async (missing, hasRival) => {
    const { provider, claim } = open(`${zookeeper.url}/${name()}`, { sessionTimeout: 60_000 });
    const holder = claim("k");
    await acquireClaim(holder);
    await provider.forceRelease("k");
    if (hasRival) await acquireClaim(claim("k"));
    await holder.release();
    // On a stalled machine, a heartbeat can notice the loss first.
    expect(holder.missingAtRelease).toBe(holder.lost.aborted ? undefined : missing);
  });
});
