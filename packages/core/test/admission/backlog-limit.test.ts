import { expect, test } from "vitest";
// Half a million real calls would take too much time and memory, so this fills the backlog directly.
import { Emitter } from "../../src/api/emitter.js";
import { checkDefaults, checkLockRequest } from "../../src/api/lock-request.js";
import { memoryProvider } from "../../src/memory.js";
import { LockCoordinator } from "../../src/waiting/lock-coordinator.js";

test("a call beyond a backlog of 500,000 is refused", async () => {
  const coordinator = new LockCoordinator(memoryProvider(), new Emitter());
  const admission = coordinator.admissionFor("key");
  const request = checkLockRequest("key", {}, checkDefaults({}), false);
  const sender = { deadline: Infinity, send() {}, fail() {} };
  const turns = Array.from({ length: 500_000 }, () => admission.enqueue(request, "new", sender));
  const message = expect.stringContaining("backlog of 500000 calls");
  await expect(coordinator.acquire(request)).rejects.toMatchObject({ message, retryable: true, noEffect: true });
  for (const turn of turns) admission.leave(turn);
});
