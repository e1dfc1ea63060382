import { memoryProvider, memoryStore } from "@dlock/core/memory";
import { fuzz, type FuzzSubject } from "@dlock/testbed";
import { expect, test } from "vitest";

// Nobody connects: these providers do their harm without an answer.
const nowhere = { server: { host: "127.0.0.1", port: 1 }, connections: 1 };

function subject(changes: Partial<FuzzSubject>): FuzzSubject {
  const store = memoryStore();
  const open = () => memoryProvider({ store });
  return { ...nowhere, name: "memory", open, openSound: open, ...changes };
}

test("a correct provider passes", async () => {
  await fuzz(subject({}));
});

test("detects a grant while another hold is still valid", async () => {
  const broken = subject({ open: () => memoryProvider({ store: memoryStore() }) });
  await expect(fuzz(broken)).rejects.toThrow(/contended \w+: \d+ was granted (while|after) \d+/);
});

test("detects correct providers that do not exclude each other", async () => {
  const broken = subject({ openSound: () => memoryProvider({ store: memoryStore() }) });
  await expect(fuzz(broken)).rejects.toThrow(/was granted (while|after)/);
});

test("detects a call that never settles, and names it", async () => {
  const store = memoryStore();
  const broken = subject({
    open: () => Object.assign(memoryProvider({ store }), { close: () => new Promise<void>(() => {}) }),
    openSound: () => memoryProvider({ store }),
  });
  await expect(fuzz(broken)).rejects.toThrow(/close of the provider did not settle within \d+ ms; pending: close of/);
});
