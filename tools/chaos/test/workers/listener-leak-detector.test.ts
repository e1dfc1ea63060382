import { afterEach, expect, test } from "vitest";
import { ListenerLeakDetector } from "../../src/workers/listener-leak-detector.js";

const listen = (): void => {};

afterEach(() => void process.off("exit", listen));

test("a removed listener is not a leak", async () => {
  const { signal } = new AbortController();
  process.on("exit", listen);
  const listeners = await ListenerLeakDetector.of(signal);
  signal.addEventListener("abort", listen);
  signal.removeEventListener("abort", listen);
  expect(listeners.describeLeaks()).toBeUndefined();
});

test("counts listeners on the signal and on the process separately", async () => {
  const { signal } = new AbortController();
  process.on("exit", listen);
  const listeners = await ListenerLeakDetector.of(signal);
  process.off("exit", listen);
  signal.addEventListener("abort", listen);
  expect(listeners.describeLeaks()).toMatch("1 listeners on the signal, -1 more on the process");
  signal.removeEventListener("abort", listen);
  expect(listeners.describeLeaks()).toMatch("-1 more");
});
