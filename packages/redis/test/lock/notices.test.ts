import type { LeaseClaim } from "@dlock/core/adapter";
import { acquireClaim, name, until } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { start, timeSkipper } from "../own-server.js";
import { opener } from "../side.js";

const open = opener((close) => onTestFinished(close));

/** Resolves with a provider, and a function that breaks its connection and resolves with true if it can connect again. */
async function connected() {
  const redis = await start();
  await redis.client.acl("SETUSER", "app", "reset", "on", ">secret", "~*", "&*", "+@all");
  const link = await redis.link();
  const side = open(link.url.replace("//", "//app:secret@"));
  const connects = () =>
    side.provider.connect().then(
      () => true,
      () => false,
    );
  await side.provider.connect();
  const reconnect = async () => {
    link.cut();
    await until(async () => !(await connects()));
    link.heal();
    return connects();
  };
  const allow = (...permissions: string[]) => redis.client.acl("SETUSER", "app", ...permissions);
  return { ...side, reconnect, connects, allow };
}

test("a refused password is reported once an hour, and immediately if it worked in between", async () => {
  const { notices, reconnect, connects, allow } = await connected();
  const skip = timeSkipper();
  await allow("off");
  expect([await reconnect(), await connects()]).toEqual([false, false]);
  expect(notices).toMatchObject([{ code: "REFUSED" }]);
  skip(3_600_000);
  await connects();
  expect(notices).toHaveLength(2);
  await allow("on");
  expect(await connects()).toBe(true);
  await allow("off");
  await reconnect();
  expect(notices).toHaveLength(3);
});

test("a holder finds out by a renewal that it may not publish on a new connection", async () => {
  const { claim, provider, notices, reconnect, allow } = await connected();
  const holder = claim(name()) as LeaseClaim;
  await acquireClaim(holder);
  await allow("-publish");
  await reconnect();
  await holder.renew(20_000);
  await provider.inspect(name());
  expect(notices).toMatchObject([{ code: "NO_CHANNEL" }]);
});
