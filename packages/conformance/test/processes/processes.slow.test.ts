import { laws, spawnHolder } from "@dlock/conformance";
import type { LockProvider } from "@dlock/core";
import type { ClaimRequest } from "@dlock/core/adapter";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { NeverEndsAHold, NeverShortensALease, ReleasesForAnybody } from "../broken/server/broken-holds.js";
import { WaitsForDeadWaiters } from "../broken/server/broken-queues.js";
import { findUnexpectedResults } from "../broken/unexpected-results.js";
import { modelHarness } from "../model/model-harness.js";
import { ModelClaim, ModelProvider } from "../model/model-provider.js";
import { ModelStore } from "../model/model-store.js";
import { serve } from "./socket-server.js";

/** Made for each connection, and closed with it. */
class EndsHoldsWithTheirConnection extends ModelProvider {
  readonly #requests: ClaimRequest[] = [];

  override claim(request: ClaimRequest): ModelClaim {
    this.#requests.push(request);
    return new ModelClaim(this.store, request);
  }

  async close(): Promise<void> {
    for (const request of this.#requests) this.store.release(request);
  }
}

const peer = new URL("./socket-peer.mjs", import.meta.url);

/**
 * Runs the multi-process conformance tests, in which each child process uses a provider that `server` creates for it.
 * A provider that should fail some tests runs only those. Resolves with the unexpected results.
 */
async function unexpectedResults(
  expected: readonly string[],
  store: ModelStore,
  server: () => ModelStore | LockProvider = () => store,
  manner = "closes",
): Promise<readonly string[]> {
  const { path, close } = await serve(() => {
    const behind = server();
    return behind instanceof ModelStore ? new ModelProvider(behind) : behind;
  });
  const harness = { ...modelHarness({ store }), spawn: () => spawnHolder(peer, path, manner) };
  const all = laws(harness).flatMap(({ id }) => (id.startsWith("processes/") ? [id] : []));
  const ids = expected.length === 0 ? all : all.filter((id) => expected.includes(id));
  const found = await Promise.all(ids.map((only) => findUnexpectedResults(harness, expected, (id) => id === only)));
  await close();
  return found.flat();
}

describe("across processes, a provider", () => {
  test("that is correct passes every test", async () => {
    expect(await unexpectedResults([], new ModelStore())).toEqual([]);
  });

  test("that keeps a store for each process fails the exclusion test", async () => {
    // And nobody sees others hold or wait.
    const broken = [
      "processes/exclusion",
      "processes/killed-waiter",
      "processes/once-exit",
      "processes/once-in-task",
      "processes/once-killed",
      "processes/stopped-holder",
    ];
    expect(await unexpectedResults(broken, new ModelStore(), () => new ModelStore())).toEqual([]);
  });

  test("that never expires a hold fails the tests of killed and paused holders", async () => {
    const broken = [
      "processes/killed-holder",
      "processes/once-exit",
      "processes/once-in-task",
      "processes/once-killed",
      "processes/stopped-holder",
    ];
    expect(await unexpectedResults(broken, new NeverEndsAHold())).toEqual([]);
  });

  test("that never skips a crashed waiter at the head of the queue fails the test of killed waiters", async () => {
    expect(await unexpectedResults(["processes/killed-waiter"], new WaitsForDeadWaiters())).toEqual([]);
  });

  test("that leaves its socket open fails the exit test", async () => {
    const store = new ModelStore();
    const broken = ["processes/exit", "processes/once-exit"];
    expect(await unexpectedResults(broken, store, () => store, "leaves open")).toEqual([]);
  });

  test("that never shortens a lease fails the tests of once", async () => {
    const broken = ["processes/once-exit", "processes/once-killed"];
    expect(await unexpectedResults(broken, new NeverShortensALease())).toEqual([]);
  });

  test("that ends holds with their connection fails the tests of once, including a holder killed mid-task", async () => {
    const store = new ModelStore();
    const broken = ["processes/once-exit", "processes/once-in-task", "processes/once-killed"];
    expect(await unexpectedResults(broken, store, () => new EndsHoldsWithTheirConnection(store))).toEqual([]);
  });

  test("that releases without checking the owner fails the test of paused holders", async () => {
    expect(await unexpectedResults(["processes/stopped-holder"], new ReleasesForAnybody())).toEqual([]);
  });
});

describe("an uncaught error in a holder's process", () => {
  const failing = new URL("./failing-peer.mjs", import.meta.url);
  // Uncaught errors are expected here, and only the parent process should notice them.
  beforeEach(() => void vi.stubEnv("NODE_OPTIONS", ""));
  afterEach(() => void vi.unstubAllEnvs());

  for (const how of ["throws", "rejects", "throws and swallows", "rejects and swallows"]) {
    test(`fails the test that started it: an error that ${how}`, async () => {
      const store = new ModelStore();
      const { path, close } = await serve(() => new ModelProvider(store));
      const harness = { ...modelHarness({ store }), spawn: () => spawnHolder(failing, path, how) };
      const exclusionTest = laws(harness).find(({ id }) => id === "processes/exclusion");
      await expect(exclusionTest?.attempt()).rejects.toThrow(/did not catch an error: Error: oh\n[^]*culprit/);
      await close();
    });
  }

  test("is reported with its stack when it prevents the process from starting", async () => {
    await expect(spawnHolder(failing, "", "does not open")).rejects.toThrow(
      /did not catch an error: Error: oh\n[^]*open/,
    );
  });
});
