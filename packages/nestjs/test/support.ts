import { DlockModule, type DlockOptions } from "@dlock/nestjs";
import type { ModuleMetadata } from "@nestjs/common";
import { Test, type TestingModule } from "@nestjs/testing";
import { onTestFinished } from "vitest";

/** Starts an application that is closed when the test finishes. `errors` collects the errors that it logs. */
export async function start(
  { imports = [], ...metadata }: ModuleMetadata,
  options: DlockOptions = { backend: "memory:" },
): Promise<TestingModule & { readonly errors: unknown[] }> {
  const errors: unknown[] = [];
  const logger = { log() {}, warn() {}, error: (error: unknown) => void errors.push(error) };
  const module = Test.createTestingModule({ ...metadata, imports: [DlockModule.forRoot(options), ...imports] });
  const app = await (await module.setLogger(logger).compile()).init();
  onTestFinished(() => app.close());
  return Object.assign(app, { errors });
}

export function gate() {
  let open = () => {};
  const opened = new Promise<void>((resolve) => (open = resolve));
  return { open, opened };
}
