import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";

test.each([
  ["redis://h?order=none", { order: "fifo" }],
  ["zookeeper://h/app?order=none&tickTime=100", { order: "fifo", tickTime: 100 }],
  ["postgres://h/d?strategy=version", { strategy: "advisory" }],
])("an option that is set both in the URL %s and in the entry has the value of the entry", async (url, beside) => {
  await using both = await createLocks({ url, ...beside });
  await using other = await createLocks({ url: url.replace(/\?.*/, ""), ...beside });
  expect(both.guarantees).toEqual(other.guarantees);
});
