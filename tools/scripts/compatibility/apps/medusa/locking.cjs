// Loads Medusa's locking module with the provider of examples/medusa, and runs Medusa's own workflow steps on it.
const { acquireLockStep, releaseLockStep } = require("@medusajs/core-flows");
const { asValue } = require("@medusajs/framework/awilix");
const { MedusaModule } = require("@medusajs/framework/modules-sdk");
const { createMedusaContainer, Modules } = require("@medusajs/framework/utils");
const { createWorkflow, WorkflowResponse } = require("@medusajs/framework/workflows-sdk");
const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const { setTimeout: sleep } = require("node:timers/promises");

const [urlVariable, role] = process.argv.slice(2);
const acquire = createWorkflow("acquire", (input) => new WorkflowResponse(acquireLockStep(input)));
const release = createWorkflow("release", (input) => new WorkflowResponse(releaseLockStep(input)));
const cart = { key: "cart", ownerId: "checkout" };
const conflict = { type: "conflict" };

async function loadContainer() {
  const container = createMedusaContainer().register({ logger: asValue(console) });
  const options = { url: process.env[urlVariable] };
  const provider = { id: "dlock", resolve: require.resolve("./provider.js"), is_default: true, options };
  const modules = await MedusaModule.bootstrap({
    moduleKey: Modules.LOCKING,
    defaultPath: "@medusajs/locking",
    moduleExports: require("@medusajs/locking").default,
    declaration: { scope: "internal", options: { providers: [provider] } },
    sharedContainer: container,
    injectedDependencies: { logger: console },
  });
  return container.register({ [Modules.LOCKING]: asValue(modules[Modules.LOCKING]) });
}

async function checkTwoProcesses(container, locking) {
  await acquire(container).run({ input: { ...cart, ttl: 2 } });
  await acquire(container).run({ input: { ...cart, ttl: 300 } });
  await sleep(2_500);
  assert.equal(await locking.release("cart", { ownerId: "other" }), false);
  await assert.rejects(locking.acquire(["basket", "cart"], { ownerId: "other" }), conflict);
  execFileSync(process.execPath, [__filename, urlVariable, "release"], { stdio: "inherit" });
  await locking.acquire(["basket", "cart"], { ownerId: "next" });
  await locking.releaseAll({ ownerId: "other" });
  await assert.rejects(locking.acquire("cart"), conflict);
  await locking.releaseAll({ ownerId: "next" });
  await locking.execute(["basket", "cart"], async () => {});
}

async function checkExclusion(locking) {
  let count = 0;
  async function increment() {
    const before = count;
    await sleep(10);
    count = before + 1;
  }
  async function incrementAs(ownerId) {
    await locking.acquire("count", { ownerId, awaitQueue: true });
    await increment();
    assert.ok(await locking.release("count", { ownerId }));
  }
  const calls = (owner) => [
    incrementAs(owner),
    incrementAs(null),
    locking.execute("count", increment, { timeout: 60 }),
  ];
  await Promise.all(["a", "b", "c", "d"].flatMap(calls));
  assert.equal(count, 12);
}

async function main() {
  const container = await loadContainer();
  if (role === "release") {
    await release(container).run({ input: cart });
    return;
  }
  await checkTwoProcesses(container, container.resolve(Modules.LOCKING));
  await checkExclusion(container.resolve(Modules.LOCKING));
  console.log("released in another process");
}

void main();
