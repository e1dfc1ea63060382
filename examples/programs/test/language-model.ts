import type { LanguageModel } from "ai";
import { expect } from "vitest";

/** A model that says one word, and then waits until the test finishes its turn or its request is aborted. */
export function createModel() {
  const turns: { signal: AbortSignal; finish(): void }[] = [];
  const model: LanguageModel = {
    specificationVersion: "v2",
    provider: "test",
    modelId: "test",
    supportedUrls: {},
    doGenerate: () => expect.unreachable(),
    async doStream({ abortSignal }) {
      const signal = abortSignal!;
      const stream = new ReadableStream({
        start(controller) {
          controller.enqueue({ type: "text-start", id: "1" });
          controller.enqueue({ type: "text-delta", id: "1", delta: "Hello" });
          signal.addEventListener("abort", () => controller.error(signal.reason));
          const finish = () => {
            controller.enqueue({ type: "text-delta", id: "1", delta: " world" });
            controller.close();
          };
          turns.push({ signal, finish });
        },
      });
      return { stream };
    },
  };
  return { model, turns };
}
