import { CorruptingLink } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { expect, onTestFinished, test } from "vitest";
import { locksAt, start } from "../own-server.js";

const timeRefusedError = {
  retryable: false,
  noEffect: true,
  message: expect.stringContaining("refuses the command TIME"),
};

test.each(["driver=ioredis", "driver=node-redis", "layout=redisson"])(
  "a server that refuses TIME in scripts gives an error that names it, with %s",
  async (option) => {
    const redis = await start();
    await redis.client.acl("SETUSER", "app", "on", ">secret", "~*", "&*", "+@all");
    const locks = await locksAt(`redis://app:secret@${redis.host}:${redis.port}?${option}`, { connect: true });
    // The connection has its time already, so only scripts notice.
    await redis.client.acl("SETUSER", "app", "-time");
    await expect(locks.acquire(name())).rejects.toMatchObject(timeRefusedError);
    expect(await redis.client.keys("*")).toEqual([]);
  },
);

test("so does a proxy whose refusal does not name the command", async () => {
  const redis = await start();
  const timeReply = /\*2\r\n\$10\r\n\d{10}\r\n\$\d\r\n\d+\r\n/;
  const mangle = (chunk: Buffer) => ({
    chunk: Buffer.from(String(chunk).replace(timeReply, "-unsupported command\r\n")),
  });
  const link = await CorruptingLink.start(redis.port, mangle, { connection: "every" });
  onTestFinished(() => link.close());
  const locks = await locksAt(`redis://127.0.0.1:${link.port}`);
  await expect(locks.acquire(name())).rejects.toMatchObject(timeRefusedError);
});
