import { createLocks } from "@dlock/core";
import { expect, test } from "vitest";

test.each([
  ["redis://h?order=none", { order: "fifo" }],
  ["redis+quorum://a,b,c?memberTimeout=5", { memberTimeout: 50 }],
  ["zookeeper://h/app?order=none&tickTime=100", { order: "fifo", tickTime: 100 }],
  ["postgres://h/d?strategy=version", { strategy: "advisory" }],
])(
  "an option that is set both in the URL %s and in the entry has the value of the entry, and warns",
  async (url, beside) => {
    const received: string[] = [];
    const on = { warning: ({ code, message }: { code: string; message: string }) => void received.push(code, message) };
    const [name] = Object.keys(beside);
    await using both = await createLocks({ url, ...beside }, { on });
    expect(received).toEqual(["OPTION_TWICE", expect.stringContaining(`The option ${name} `) as string]);
    await using other = await createLocks({ url: url.replace(/\?.*/, ""), ...beside }, { on });
    expect(both.guarantees).toEqual(other.guarantees);
    expect(received).toHaveLength(2);
  },
);
