import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { newKey, openServers } from "../helpers/server.js";

const program = fileURLToPath(new URL("../child/one-lock.mjs", import.meta.url));

describe.each(await openServers("mariadb", "mysql"))(
  "a process that may not generate code, on $name",
  ({ database }) => {
    async function outcomeWith(query: string): Promise<unknown> {
      const args = ["--disallow-code-generation-from-strings", program, `${database.url}?${query}`, newKey()];
      return JSON.parse((await promisify(execFile)(process.execPath, args)).stdout);
    }

    test("gets its lock with disableEval in the URL", async () => {
      expect(await outcomeWith("disableEval=true")).toBe("held");
    });

    test("is told to set disableEval, and the driver's error is the cause", async () => {
      expect(await outcomeWith("disableEval=false")).toEqual({
        code: "LOCK_CONFIG",
        message: expect.stringContaining("Set disableEval=true"),
        cause: "EvalError",
      });
    });
  },
);
