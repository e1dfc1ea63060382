import { createLocks, LockConfigError } from "@dlock/core";
import { everyView, failureOf, secrets } from "@dlock/testbed/kit";
import { createProvider, zookeeperProvider } from "@dlock/zookeeper";
import { describe, expect, test } from "vitest";

describe.each(secrets)("an error does not show %s", (secret) => {
  test.each(
    ["zookeeper", "zk"].flatMap((scheme) => [
      `${scheme}://me:${secret}`,
      `${scheme}://:${secret}/app`,
      `${scheme}://me:${secret}@h/zookeeper`,
      `${scheme}://me:${secret}@h:0/app`,
      `${scheme}://me:${secret}%zz@h`,
      `${scheme}:me:${secret}@h`,
      `${scheme}:${secret}`,
      `${scheme}://h/app?auth=${secret}`,
      `${scheme}://h/app?password=${secret}`,
      `${scheme}://h/app#${secret}`,
    ]),
  )("in %s", async (url) => {
    const encoded = url.replaceAll(secret, encodeURIComponent(secret));
    for (const written of secret.includes("@") ? [encoded] : [url, encoded]) {
      for (const open of [
        () => createProvider({ url: written }, { emit: () => {} }),
        () => createProvider({ url: written, password: secret }, { emit: () => {} }),
        () => zookeeperProvider({ url: written } as never, { sessionTimeout: 0 }),
      ]) {
        const error = await failureOf(open);
        expect(error).toBeInstanceOf(LockConfigError);
        expect(everyView(error)).not.toContain("hunter2");
        expect(decodeURIComponent(String((error as LockConfigError).value))).not.toContain("hunter2");
      }
    }
  });
});

test("the error for an unreachable server does not contain the credentials", async () => {
  const events: unknown[] = [];
  const record = (event: unknown) => void events.push(event);
  const url = "zookeeper://me:hunter2@127.0.0.1:9/app";
  await using locks = await createLocks(url, { backendTimeout: 500, on: { warning: record, backendFailed: record } });
  const error = await failureOf(() => locks.acquire("key"));
  expect(error).toMatchObject({ code: "LOCK_BACKEND" });
  expect(everyView([error, events, locks])).not.toContain("hunter2");
});
