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

function file(name: string, content: string): string {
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

  test.each([
    ['"hunter2"', "the quotes around the variable STAGE"],
    ["'hunter2'", "the quotes around the variable STAGE"],
    ["hunter2 ", "STAGE, which begins or ends with a space"],
    [" hunter2", "STAGE, which begins or ends with a space"],
  ])("with the value %j warns once in every kind of name, and is not shown", async (value, problem) => {
    vi.stubEnv("STAGE", value);
    for (const config of names) {
      const warnings = await warningsOf(config);
      expect(warnings, JSON.stringify(config)).toEqual([expect.stringContaining(problem)]);
      expect(warnings.join()).not.toContain("hunter2");
    }
  });

  test.each(["production", "it's", "production\n"])("with the value %j causes no warning", async (value) => {
    vi.stubEnv("STAGE", value);
    for (const config of names) expect(await warningsOf(config), JSON.stringify(config)).toEqual([]);
  });

  test.each(['"production"', "production\r"])("%j warns, and stays in the key", async (value) => {
    vi.stubEnv("STAGE", value);
    const path = file("stage.json", JSON.stringify({ url: "memory:", defaults: { prefix: "a:${STAGE}:" } }));
    expect(await warningsOf(path)).toHaveLength(1);
    await using locks = await createLocks(path, { on: { warning() {} } });
    expect((await locks.acquire("k")).key).toBe(`a:${value}:k`);
  });

  test("in the prefix is reported to tools too", async () => {
    vi.stubEnv("STAGE", '"production"');
    const codes: string[] = [];
    await (await openProviders(withPrefix("${STAGE}:"), { emit: ({ code }) => codes.push(code) })).close();
    expect(codes).toEqual(["STRAY_TEXT"]);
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
    expect(await warningsOf(only({ url: "other://host", adapter, inner, bucket: "${QUOTED}" }))).toHaveLength(1);
  });
});

describe("an unexpanded variable", () => {
  const unexpanded = [expect.stringContaining("an unexpanded variable")];

  test.each(["${STAGE}", "$(STAGE)", "${STAGE:-dev}"])("%s warns wherever dlock does not expand it", async (name) => {
    const url = `redis://localhost?namespace=${name}:`;
    expect(await warningsOf(url)).toEqual(unexpanded);
    expect(await warningsOf(new URL(`postgres://localhost/${name}`))).toEqual(unexpanded);
    expect(await warningsOf({ url: "redis://localhost", namespace: name })).toEqual(unexpanded);
    expect(await warningsOf({ url: "memory:", defaults: { prefix: `${name}:` } })).toEqual(unexpanded);
    expect(await warningsOf("memory:", `${name}:`)).toEqual(unexpanded);
    vi.stubEnv("DLOCK_URL", url);
    expect(await warningsOf(undefined)).toEqual(unexpanded);
    expect(await warningsOf(only("${DLOCK_URL}"))).toEqual(unexpanded);
  });

  test("warns in the options that an adapter gets from code", () => {
    const messages: string[] = [];
    warnOfStrayText({ collection: "$(STAGE)" }, { emit: ({ message }) => messages.push(message) });
    expect(messages).toEqual(unexpanded);
  });

  test("is not seen in a password, a deliberate $${ or a hash tag", async () => {
    for (const where of [
      "redis://app:a${B}$(C)@localhost",
      "redis://app:${file:/run/secrets/redis}@localhost",
      "redis://localhost?namespace=%24{STAGE}",
      "redis://localhost?namespace={shop}:$",
      { url: "redis://localhost", password: "${B}" },
      only("redis://localhost?namespace=$${STAGE}:"),
      withPrefix("$${STAGE}:"),
    ]) {
      expect((await warningsOf(where)).join(), JSON.stringify(where)).not.toContain("unexpanded");
    }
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
