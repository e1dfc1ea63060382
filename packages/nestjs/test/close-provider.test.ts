import { memoryProvider } from "@dlock/core/memory";
import { expect, test } from "vitest";
import { start } from "./support.js";

test("with closeProvider, a shutdown closes the provider", async () => {
  let closeCount = 0;
  const close = async (): Promise<void> => {
    closeCount += 1;
  };
  const app = await start({}, { backend: Object.assign(memoryProvider(), { close }), closeProvider: true });
  const closed = app.close();
  await expect.poll(() => closeCount).toBe(1);
  await closed;
});
