import { isSelected, startPostgres } from "@dlock/testbed";
import { expect, test } from "vitest";
import { dlock, stopAfterTest } from "./dlock.js";
import { shell, skipWithout } from "./shell.js";

const project = {
  "package.json": "{}",
  "dlock.config.json": JSON.stringify({ url: "sqlite:./locks.db", defaults: { prefix: "shop:", ttl: "1m" } }),
};
const inProject = (script: string) =>
  shell(`unset DLOCK_URL NODE_NO_WARNINGS; URL=sqlite:./locks.db\n${script}`, project);

test.each(["inspect k", "list", "release k --any --yes", "doctor"])(
  "%s warns of the prefix that --url drops, but not of the ttl, which it does not use",
  async (command) => {
    expect(await inProject(`$DLOCK ${command} --url $URL`)).toContain(
      "--url is set, so dlock ignores dlock.config.json and its defaults (prefix)",
    );
    expect(await inProject(`$DLOCK ${command} --url $URL --prefix shop:`)).not.toContain("ignores");
  },
);

test("list does not warn of the ttl that DLOCK_URL drops", async () => {
  expect(await inProject("DLOCK_URL=$URL $DLOCK list --prefix shop:")).toBe("");
});

test("once does not warn of the ttl, because a job has its own", async (context) => {
  skipWithout(context, ["terminal"]);
  const command = "$DLOCK once k --every 1h --url $URL -- true";
  expect(await inProject(`script -qec "${command}" /dev/null <>keyboard`)).toContain("its defaults (prefix)");
});

test("--url also warns of the file that a variable names", async () => {
  for (const name of ["DLOCK_URL", "DLOCK_CONFIG"]) {
    const script = `mv dlock.config.json other.json; ${name}=other.json $DLOCK list --url $URL`;
    expect(await inProject(script)).toContain("ignores other.json");
  }
});

test("--url is silent about memory: and about a file", async () => {
  expect(await inProject("$DLOCK list --url memory:; $DLOCK list --url dlock.config.json")).toBe("");
});

test("run is silent without a terminal, and its command does not get DLOCK_URL", async () => {
  expect(await inProject(`$DLOCK run k --url $URL -c 'echo "\${DLOCK_URL-unset}"'`)).toBe("unset");
});

test("run warns on a terminal, unless flags supply the settings", async (context) => {
  skipWithout(context, ["terminal"]);
  const run = (flags: string) =>
    inProject(`script -qec "$DLOCK run k --url $URL ${flags} -- true" /dev/null <>keyboard`);
  expect(await run("")).toContain("(prefix, ttl)");
  expect(await run("--prefix shop: --ttl 1m")).toBe("");
});

test.runIf(isSelected("postgres"))("run warns of schemas that share locks only on a terminal", async (context) => {
  skipWithout(context, ["terminal"]);
  const postgres = await stopAfterTest(startPostgres());
  await postgres.query("CREATE SCHEMA staging");
  const url = `${postgres.url}?strategy=advisory`;
  await dlock(url, "run", "k", "--", "true");
  expect(await dlock(`${url}&schema=staging`, "run", "k", "--", "true")).toMatchObject({ status: 0, stderr: "" });
  const script = `unset NODE_NO_WARNINGS; DLOCK_URL='${url}' script -qec "$DLOCK run k -- true" /dev/null <>keyboard`;
  expect(await shell(script)).toContain("DLOCK_SCHEMAS_SHARE_LOCKS");
});
