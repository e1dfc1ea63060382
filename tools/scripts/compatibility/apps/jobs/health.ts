// Each version of Terminus reports an unavailable backend differently.
import assert from "node:assert/strict";
import { DlockHealthIndicator, DlockModule, Locks } from "@dlock/nestjs";
import { HealthCheckService, TerminusModule } from "@nestjs/terminus";
import { Test } from "@nestjs/testing";

async function main(): Promise<void> {
  const imports = [DlockModule.forRoot({ backend: "memory:" }), TerminusModule.forRoot({ logger: false })];
  const app = await Test.createTestingModule({ imports }).compile();
  const health = await app.resolve(HealthCheckService);
  const check = () => health.check([() => app.get(DlockHealthIndicator).pingCheck("locks")]);
  assert.deepEqual((await check()).info, { locks: { status: "up" } });
  await app.get(Locks).close();
  await assert.rejects(check, { status: 503 });
  await app.close();
}

void main();
