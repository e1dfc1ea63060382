import { createLocks } from "@dlock/core";
import { zookeeperProvider } from "@dlock/zookeeper";
import driver from "node-zookeeper-client";
import { expect, test } from "vitest";

test.each(["zookeeper://127.0.0.1:1", "zk://app:secret@127.0.0.1:1,127.0.0.1:2", "zk://127.0.0.1:1?tls=true"])(
  "%s is refused, with the ways to move and to keep the locks",
  async (url) => {
    const message = expect.stringMatching(/zookeeper:\/\/host\/locks.*stop all of them.*zookeeper:\/\/host\/ /);
    const refusal = { code: "LOCK_CONFIG", field: "url", message };
    await expect(createLocks(url)).rejects.toMatchObject(refusal);
    expect(() => zookeeperProvider({ url })).toThrow(expect.objectContaining(refusal));
  },
);

test.each(["", "/app"])("a client at %j is refused without the option chroot", (base) => {
  const message = expect.stringContaining(`To keep existing locks in ${base || "/"}, pass chroot: "/".`);
  expect(() => zookeeperProvider(driver.createClient(`127.0.0.1:1${base}`))).toThrow(
    expect.objectContaining({ code: "LOCK_CONFIG", field: "chroot", message }),
  );
});
