import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type BackendSource, createLocks, openProviders, type ProviderNotice } from "@dlock/core";
import { warnOfStrayText } from "@dlock/core/adapter";
import { memoryProvider } from "@dlock/core/memory";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "dlock-env-"));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

/** An adapter that accepts any option, and shows its entry in a notice. */
const adapter = file(
  "adapter.mjs",
  `export const createProvider = (entry, { emit }) => {
    emit({ code: "ENTRY", message: JSON.stringify(entry) });
    return entry.inner;
  };`,
);

/** Opening connects to no server. */
async function warningsOf(where: BackendSource | undefined, prefix?: string): Promise<readonly string[]> {
  const notices: ProviderNotice[] = [];
  await (await createLocks(where, { prefix, on: { warning: (notice) => notices.push(notice) } })).close();
  return notices.filter(({ code }) => code === "STRAY_TEXT").map(({ message }) => message);
}

const only = (main: string | { readonly url: string; readonly [option: string]: unknown }) => ({ backends: { main } });
const withPrefix = (prefix: string) => ({ ...only("memory:"), defaults: { prefix } });

describe("a substituted variable", () => {
  const names = [
    withPrefix("shop:${STAGE}:"),
    only({ url: "redis://localhost", namespace: "shop:${STAGE}:" }),
    only("redis://localhost?namespace=shop:${STAGE}:&order=fifo"),
    only("redis://app:${file:/run/secret}@localhost?namespace=$${literal}${STAGE}:"),
    only("postgres://localhost/shop_${STAGE}_eu"),
    only("zookeeper://localhost/${STAGE}/locks"),
    only(`sqlite:${folder}/\${STAGE}-locks.db`),
  ];

  test.each(['"hunter2"', "'hunter2'", "hunter2\r", "hunter2 # or staging", "hunter2 ", " hunter2", "hunter2\u00a0"])(
    "with the value %j is refused in every kind of name",
    async (value) => {
      vi.stubEnv("STAGE", value);
      for (const config of names) {
        await expect(warningsOf(config), JSON.stringify(config)).rejects.toMatchObject({ code: "LOCK_CONFIG" });
      }
      await expect(warningsOf(withPrefix("${STAGE}:"))).rejects.toThrow(/the variable STAGE[.,].*Stop all.*To keep/);
      await expect(warningsOf(withPrefix("${STAGE}:"))).rejects.not.toThrow("hunter2");
    },
  );

  test("may have a space at the end of a URL, which renames no lock", async () => {
    vi.stubEnv("STAGE", "production ");
    await using padded = await createLocks(only("memory:${STAGE}"), { on: { warning() {} } });
    await using clean = await createLocks("memory:production");
    await using _ = await clean.acquire("k");
    expect(await padded.tryAcquire("k")).toBeUndefined();
  });

  test("that ends in a # only warns", async () => {
    vi.stubEnv("PREFIX", "order #");
    expect(await warningsOf(withPrefix("${PREFIX}"))).toHaveLength(1);
  });

  test.each(["production", "it's", "production\n"])("with the value %j causes no warning", async (value) => {
    vi.stubEnv("STAGE", value);
    for (const config of names) expect(await warningsOf(config), JSON.stringify(config)).toEqual([]);
  });

  test.each([
    ['"production"', '"production"'],
    ["production\r", "production\r"],
    ["production # or staging:", "production # or staging:"],
    ["production :", "production :"],
    ["price${DOLLAR:-$}USD:", "price$USD:"],
    ["$${STAGE}:", "${STAGE}:"],
    ["${DOLLAR:-$}(STAGE):", "$(STAGE):"],
  ])("can be replaced by %j in a JSON file, which keeps the keys", async (prefix, expected) => {
    const path = file("stage.json", JSON.stringify({ url: "memory:", defaults: { prefix } }));
    await using locks = await createLocks(path, { on: { warning() {} } });
    expect((await locks.acquire("k")).key).toBe(`${expected}k`);
  });

  test("in the prefix is refused for tools too", async () => {
    vi.stubEnv("STAGE", '"production"');
    await expect(openProviders(withPrefix("${STAGE}:"), { emit() {} })).rejects.toThrow("the quotes");
  });

  test("causes no warning where it names no lock", async () => {
    vi.stubEnv("QUOTED", '"text"');
    vi.stubEnv("TIME", " 1s ");
    for (const config of [
      only("redis://${QUOTED}:${QUOTED}@${QUOTED}:6379/1"),
      only({ url: "redis://localhost", password: "${QUOTED}", replicaTimeout: "${TIME}" }),
      only({ url: "redis+sentinel://localhost/main", sentinelUsername: "${QUOTED}" }),
      only("postgres://localhost/shop?application_name=${QUOTED}"),
      { backends: { main: "memory:", unused: "redis://localhost?namespace=${QUOTED}" }, default: "main" },
    ]) {
      expect(await warningsOf(config), JSON.stringify(config)).toEqual([]);
    }
    expect(await warningsOf(withPrefix("${QUOTED}:"), "from-code:")).toEqual([]);
  });

  test("causes no warning as a certificate or in JSON", async () => {
    vi.stubEnv("PEM", '"-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----"');
    vi.stubEnv("JSON", '{"path": "${HOME}"}\r');
    vi.stubEnv("QUOTED", '"text"');
    const inner = Promise.resolve(memoryProvider());
    const options = { authority: "${PEM}", settings: "${JSON}", labels: '{"name": ${QUOTED}}' };
    expect(await warningsOf(only({ url: "other://host", adapter, inner, ...options }))).toEqual([]);
    await expect(warningsOf(only({ url: "other://host", adapter, inner, bucket: "${QUOTED}" }))).rejects.toThrow(
      "bucket",
    );
  });
});

describe("an unexpanded variable", () => {
  const unexpanded = "an unexpanded variable";

  test.each(["${STAGE}", "$(STAGE)", "${STAGE:-dev}", "$STAGE", "$STAGE_locks"])(
    "%s is refused wherever dlock does not expand it",
    async (name) => {
      const url = `redis://localhost?namespace=${name}:`;
      await expect(warningsOf(url)).rejects.toThrow(unexpanded);
      await expect(warningsOf(new URL(`postgres://localhost/${name}`))).rejects.toThrow(unexpanded);
      await expect(warningsOf({ url: "redis://localhost", namespace: name })).rejects.toThrow(unexpanded);
      await expect(warningsOf({ url: "memory:", defaults: { prefix: `${name}:` } })).rejects.toThrow(unexpanded);
      await expect(warningsOf("memory:", `${name}:`)).rejects.toThrow(unexpanded);
      vi.stubEnv("DLOCK_URL", url);
      await expect(warningsOf(undefined)).rejects.toThrow(unexpanded);
      await expect(warningsOf(only("${DLOCK_URL}"))).rejects.toThrow(unexpanded);
    },
  );

  test("is refused in the options that an adapter gets from code", () => {
    expect(() => warnOfStrayText({ collection: "$(STAGE)" }, { emit() {} })).toThrow(unexpanded);
  });

  test("is not seen in a password, a deliberate $${ or a hash tag", async () => {
    for (const where of [
      "redis://app:a${B}$(C)@localhost",
      "redis://app:${file:/run/secrets/redis}@localhost",
      "redis://app:pa$SWORD@localhost?namespace=%24STAGE$5$usd",
      only({ url: "redis://localhost", namespace: "${DOLLAR:-$}STAGE" }),
      "redis://localhost?namespace=%24{STAGE}",
      "redis://localhost?namespace={shop}:$",
      { url: "redis://localhost", password: "${B}" },
      only("redis://localhost?namespace=$${STAGE}:"),
      withPrefix("$${STAGE}:"),
    ]) {
      await expect(warningsOf(where), JSON.stringify(where)).resolves.toBeDefined();
    }
  });
});

describe("a byte order mark before a variable's name", () => {
  const refusal = /is unset, because .* byte order mark.*To keep their locks/;

  const markedNames = ["\uFEFFSTAGE", "\uFEFF  STAGE", "\uFEFF\tSTAGE", "\uFEFF export  STAGE"];

  test.each(markedNames)("is refused in %j, unless the variable is set", async (name) => {
    vi.stubEnv(name, "production");
    vi.stubEnv("STAGE", undefined);
    for (const prefix of ["${STAGE:-development}:", "${STAGE}:"]) {
      await expect(createLocks(withPrefix(prefix))).rejects.toThrow(refusal);
    }
    vi.stubEnv("STAGE", "production");
    expect(await warningsOf(withPrefix("${STAGE:-development}:"))).toEqual([]);
  });

  test.each(["DLOCK_URL", "DLOCK_CONFIG"])("is refused in %s, unless the caller names the backend", async (name) => {
    vi.stubEnv("DLOCK_URL", undefined);
    vi.stubEnv("DLOCK_CONFIG", undefined);
    vi.stubEnv(`\uFEFF${name}`, "locks.json");
    await expect(createLocks()).rejects.toThrow(refusal);
    expect(await warningsOf("memory:")).toEqual([]);
  });
});

describe("an env file in UTF-16", () => {
  const refusal = /^STAGE is unset, because .* UTF-16\..*save it as UTF-8/;
  const utf16 = (text: string) => file("utf16.env", Buffer.from(`\uFEFF${text}`, "utf16le"));

  function outcomeOf(flags: readonly string[], setUp = "", env: NodeJS.ProcessEnv = {}): string {
    const where = JSON.stringify(withPrefix("${STAGE:-development}:"));
    const program = `${setUp}; require("@dlock/core").createLocks(${where}).then(() => "accepted", String).then(console.log)`;
    const options = { cwd: import.meta.dirname, env, encoding: "utf8", timeout: 20_000 } as const;
    return spawnSync(process.execPath, [...flags, "-e", program], options).stdout.replace("LockConfigError: ", "");
  }

  test("is refused, even if it starts with a comment", () => {
    const path = utf16("# The stage\r\nSTAGE=production\r\n");
    expect(outcomeOf([`--env-file=${path}`])).toMatch(refusal);
    expect(outcomeOf(["--env-file-if-exists", join(folder, "missing.env"), "--env-file", path])).toMatch(refusal);
  });

  test("is refused after process.loadEnvFile", () => {
    expect(outcomeOf([], `process.loadEnvFile(${JSON.stringify(utf16("STAGE=production\r\n"))})`)).toMatch(refusal);
  });

  test("does not matter to a variable that is set, and a file in UTF-8 may omit a variable", () => {
    expect(outcomeOf([`--env-file=${utf16("STAGE=a\r\n")}`], "", { STAGE: "b" })).toBe("accepted\n");
    expect(outcomeOf([`--env-file=${file("utf8.env", "# Nothing\n")}`])).toBe("accepted\n");
  });
});

describe("a whole URL", () => {
  async function namesOf(where: Parameters<typeof openProviders>[0]): Promise<readonly string[]> {
    const { providers, close } = await openProviders(where, { emit: ({ message }) => expect.fail(message) });
    await close();
    return providers.map(({ name }) => name);
  }

  const placesOf = (url: string) => [
    only(url),
    only({ url }),
    file("entry.json", JSON.stringify({ url })),
    { backends: { main: { migrate: { from: url, to: "memory:b" } } } },
    { backends: { main: { quorum: [{ url }, "memory:b", "memory:c"] } } },
  ];

  test.each(['"memory:a"', "'memory:a'", '"memory:a"\r'])("in a variable may be %j", async (value) => {
    vi.stubEnv("LOCKS_URL", value);
    for (const where of placesOf("${LOCKS_URL}")) expect(await namesOf(where)).toContain("memory:a");
  });

  test("may come from a file", async () => {
    const path = file("url", "memory:a\r\n");
    for (const where of placesOf(`\${file:${path}}`)) expect(await namesOf(where)).toContain("memory:a");
  });

  test("keeps its quotes in any other option", async () => {
    vi.stubEnv("OTHER", '"memory:a"');
    const notices: ProviderNotice[] = [];
    const main = { url: "other:", adapter, inner: Promise.resolve(memoryProvider()), mirror: { url: "${OTHER}" } };
    await (await openProviders(only(main), { emit: (notice) => notices.push(notice) })).close();
    expect(JSON.parse(notices[0]?.message ?? "")).toMatchObject({ mirror: { url: '"memory:a"' } });
  });

  test("from a file that is missing or has another secret is refused without showing it", async () => {
    await expect(createLocks(only(`\${file:${folder}/missing}`))).rejects.toThrow(/backends\.main.*ENOENT/);
    for (const secret of ["hunter2", "hunter2:x"]) {
      const refusal = createLocks(only(`\${file:${file("secret", secret)}}`));
      await expect(refusal).rejects.toThrow('"the content of the file" is not accepted');
      await expect(refusal).rejects.not.toThrow("hunter2");
    }
  });
});
