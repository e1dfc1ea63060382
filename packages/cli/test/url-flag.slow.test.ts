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

test.each(["release k --any --yes", "run k -c 'echo ran'", "once k --every 1h -c 'echo ran'"])(
  "%s refuses to drop the prefix, unless --prefix gives one",
  async (command) => {
    const output = await inProject(`$DLOCK ${command} --url $URL; echo $?; DLOCK_URL=$URL $DLOCK ${command}; echo $?`);
    expect(output).toMatch(/--url is set, so dlock ignores dlock.config.json[^]*125[^]*DLOCK_URL is set[^]*125$/);
    expect(output).not.toMatch(/^ran$/m);
    expect(await inProject(`$DLOCK ${command} --url $URL --prefix ""`)).not.toContain("ignores");
  },
);

test.each(["inspect k", "list", "doctor"])("%s is not refused, and names the file that it ignores", async (command) => {
  for (const line of [`$DLOCK ${command} --url $URL`, `DLOCK_URL=$URL $DLOCK ${command}`]) {
    expect(await inProject(`${line}; echo $?`)).toMatch(/ignores dlock.config.json[^]*\n0$/);
  }
});

test("list does not warn of the ttl that DLOCK_URL drops", async () => {
  expect(await inProject("DLOCK_URL=$URL $DLOCK list --prefix shop:")).toBe("");
});

test("once does not warn of the ttl, because a job has its own", async (context) => {
  skipWithout(context, ["terminal"]);
  const command = "$DLOCK once k --every 1h --url $URL --prefix shop: -- true";
  expect(await inProject(`script -qec "${command}" /dev/null <>keyboard`)).toBe("");
});

test("--url does not drop the prefix of the file that a variable names", async () => {
  for (const name of ["DLOCK_URL", "DLOCK_CONFIG"]) {
    const script = `mv dlock.config.json other.json; ${name}=other.json $DLOCK list --url $URL`;
    expect(await inProject(script)).toContain("ignores other.json");
  }
});

test("--url is silent about memory: and about a file", async () => {
  expect(await inProject("$DLOCK list --url memory:; $DLOCK list --url dlock.config.json")).toBe("");
});

test("run is silent without a terminal, and its command does not get DLOCK_URL", async () => {
  expect(await inProject(`$DLOCK run k --url $URL --prefix shop: -c 'echo "\${DLOCK_URL-unset}"'`)).toBe("unset");
});

test("run warns on a terminal, unless flags supply the settings", async (context) => {
  skipWithout(context, ["terminal"]);
  const run = (flags: string) =>
    inProject(`script -qec "$DLOCK run k --url $URL ${flags} -- true" /dev/null <>keyboard`);
  expect(await run("--prefix shop:")).toContain("(ttl)");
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
