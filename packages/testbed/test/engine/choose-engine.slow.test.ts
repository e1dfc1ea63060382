import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { isSelected, selectedBackends } from "@dlock/testbed";
import { afterEach, describe, expect, it, vi } from "vitest";
import { chooseEngine } from "../../src/engine/choose-engine.js";
import { findLocalEngine } from "../../src/engine/local-engine.js";
import { software } from "../../src/engine/software.js";

afterEach(() => vi.unstubAllEnvs());

describe("the choice of backends", () => {
  it("is all of them unless DLOCK_TEST_BACKENDS says otherwise", () => {
    vi.stubEnv("DLOCK_TEST_BACKENDS", "");
    vi.stubEnv("DLOCK_TEST_MISSING", "");
    expect(selectedBackends()).toContain("redis");
    expect(selectedBackends()).not.toContain("mysql");
    vi.stubEnv("DLOCK_TEST_BACKENDS", "postgres,mysql");
    expect(selectedBackends()).toEqual(["postgres", "mysql"]);
    vi.stubEnv("DLOCK_TEST_BACKENDS", "none");
    expect(isSelected("redis")).toBe(false);
    vi.stubEnv("DLOCK_TEST_BACKENDS", " redis ");
    expect(isSelected("redis")).toBe(true);
  });

  it("rejects a misspelled name", () => {
    vi.stubEnv("DLOCK_TEST_BACKENDS", "redis,etcd");
    expect(selectedBackends).toThrow(
      'DLOCK_TEST_BACKENDS names "etcd"; there are: redis, zookeeper, postgres, pgbouncer, mariadb, mysql, mongodb, or none',
    );
  });
});

describe("the choice of an engine", () => {
  // Neither the program nor the image exists, and nothing can be installed.
  const nothing = { ...software("redis"), commands: ["dlock-no-such-server"], image: "dlock-local/no-such-image:1" };

  it.each(["local", "auto"])("names the install command if nothing is installed (%s)", async (engine) => {
    vi.stubEnv("DLOCK_TEST_ENGINE", engine);
    vi.spyOn(process, "getuid").mockReturnValue(1_000);
    await expect(chooseEngine(nothing)).rejects.toThrow(
      /^there is no dlock-no-such-server and .*; run: (sudo apt-get update && sudo apt-get|brew) install .*redis/,
    );
  });

  // Homebrew has a package of it.
  it.skipIf(process.platform === "darwin")("suggests no package if none exists", async () => {
    vi.stubEnv("DLOCK_TEST_ENGINE", "local");
    const { commands, image } = nothing;
    vi.stubEnv("DLOCK_BIN_MYSQL", commands.join());
    await expect(chooseEngine({ ...software("mysql"), image })).rejects.toThrow(
      /; install dlock-no-such-server, or start Docker$/,
    );
  });

  it("does not mistake another program with the same name for the server", () => {
    const node = { ...software("mysql"), commands: [process.execPath] };
    expect(findLocalEngine(node)?.title).toBe(process.execPath);
    expect(findLocalEngine({ ...node, impostor: basename(realpathSync(process.execPath)) })).toBeUndefined();
  });

  it("takes the newest of several versions", () => {
    const folder = mkdtempSync(join(tmpdir(), "dlock-choice-test-"));
    try {
      for (const version of ["9", "18", "19-broken"]) mkdirSync(join(folder, version));
      for (const version of ["9", "18"]) symlinkSync(process.execPath, join(folder, version, "server"));
      const found = findLocalEngine({ ...software("postgres"), commands: [join(folder, "*", "server")] });
      expect(found?.title).toBe(join(folder, "18", "server"));
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("says what is missing for Docker", async () => {
    vi.stubEnv("DLOCK_TEST_ENGINE", "docker");
    await expect(chooseEngine(nothing)).rejects.toThrow(
      /^DLOCK_TEST_ENGINE is docker, but (no Docker engine answers|Docker has no image dlock-local)/,
    );
  });

  it("rejects a misspelled name", async () => {
    vi.stubEnv("DLOCK_TEST_ENGINE", "podman");
    await expect(chooseEngine(nothing)).rejects.toThrow(
      'DLOCK_TEST_ENGINE is "podman"; it can be docker, local or auto',
    );
  });
});
