import { randomUUID } from "node:crypto";
import { createLocks } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { isSelected, openMariadb } from "@dlock/testbed";
import { expect, onTestFinished, test } from "vitest";

test.runIf(isSelected("mariadb"))("the locks receive the warnings of sqlProvider", async () => {
  const provider = sqlProvider({ url: (await openMariadb()).url }, { strategy: "advisory" });
  onTestFinished(() => provider.close());
  const codes: string[] = [];
  await using locks = await createLocks(provider, { on: { warning: ({ code }) => codes.push(code) } });
  await locks.withLock(randomUUID(), { ttl: 30_500 }, () => {});
  expect(codes).toContain("TTL_RAISED");
});
