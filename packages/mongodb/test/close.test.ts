import { fork } from "node:child_process";
import { once } from "node:events";
import { openMongoDB } from "@dlock/testbed";
import { afterAll, expect, onTestFinished, test } from "vitest";

const mongodb = await openMongoDB();
afterAll(() => mongodb.stop());

test.each(["holding", "connecting"])(
  "a process that is %s when the server goes silent does not crash in close with a timeout",
  async (state) => {
    const link = await mongodb.link();
    onTestFinished(() => link.close());
    const child = fork(new URL("child/close.mjs", import.meta.url), [link.url, state], { silent: true, execArgv: [] });
    onTestFinished(() => {
      child.kill("SIGKILL");
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream?.on("data", (data) => (output += data));
    child.once("message", () => {
      link.freeze();
      child.send("close");
    });
    const [[status]] = await Promise.all([once(child, "exit"), child.stdout && once(child.stdout, "end")]);
    expect({ status, output }).toEqual({ status: 0, output: expect.stringContaining("closed") });
  },
);
