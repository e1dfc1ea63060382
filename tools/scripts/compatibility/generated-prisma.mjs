// Checks that the SQL calls accept the types of a generated Prisma 7 client: `pnpm --filter scripts test:prisma`.
// Prisma's generator is too large for the workspace, so this installs it in a temporary folder.
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root, run } from "../run.mjs";

const schema = `generator client {
  provider = "prisma-client"
  output   = "generated"
}
datasource db {
  provider = "postgresql"
}
model Account {
  id Int @id
}
`;

const program = `import type { Locks } from "@dlock/core";
import * as dlock from "@dlock/sql";
import type { Prisma, PrismaClient } from "./generated/client.js";

declare const locks: Locks;
declare const prisma: PrismaClient;
declare const helperArgument: Prisma.TransactionClient;
const extended = prisma.$extends({ client: { $greet: () => "hello" } });
const place = { table: "Account", key: { id: 7 } };

for (const db of [prisma, extended, helperArgument]) {
  await dlock.fencedUpdate(db, { ...place, fence: "fence" }, { fencingToken: 1n }, {});
  await dlock.conditionalUpdate(db, { ...place, when: { id: 7 } }, { id: 8 });
  await dlock.optimisticUpdate(db, { ...place, version: "version" }, () => ({}));
}
await dlock.lockInTransaction(helperArgument, "key", { locks });
await prisma.$transaction((tx) => tx.$transaction((inner) => dlock.lockInTransaction(inner, "key", { locks })));
await extended.$transaction((tx) => dlock.lockInTransaction(tx, "key", { locks }));
await prisma.$transaction((tx) => dlock.lockInTransaction(dlock.prismaExecutor(tx, "postgres"), "key", { locks }));
await dlock.lockedTransaction(locks, prisma, "key", (tx, lock) =>
  dlock.fencedUpdate(tx, { ...place, fence: "fence" }, lock, {}),
);
// @ts-expect-error A model cannot run raw statements.
await dlock.lockInTransaction(prisma.account, "key", { locks });
`;

const cwd = mkdtempSync(join(tmpdir(), "dlock-prisma-"));

async function step(command, args, env = {}) {
  const { status } = await run(command, args, { cwd, env });
  if (status !== 0) throw new Error(`${[command, ...args].join(" ")} ended with ${status}.`);
}

try {
  writeFileSync(join(cwd, "package.json"), JSON.stringify({ type: "module" }));
  writeFileSync(join(cwd, "schema.prisma"), schema);
  writeFileSync(join(cwd, "program.ts"), program);
  await step("npm", ["install", "--ignore-scripts", "--no-audit", "--no-fund", "prisma@7", "@prisma/client@7"]);
  // The generator needs no schema engine, but Prisma downloads one unless this variable names a file.
  const offline = { PRISMA_SCHEMA_ENGINE_BINARY: process.execPath, CHECKPOINT_DISABLE: "1" };
  await step("node", ["node_modules/prisma/build/index.js", "generate"], offline);
  mkdirSync(join(cwd, "node_modules/@dlock"));
  for (const name of ["core", "sql"]) {
    symlinkSync(join(root, "packages", name), join(cwd, "node_modules/@dlock", name), "junction");
  }
  const options = ["--noEmit", "--strict", "--exactOptionalPropertyTypes", "--skipLibCheck", "--module", "nodenext"];
  await step("node", [join(root, "node_modules/typescript/bin/tsc"), ...options, "--target", "esnext", "program.ts"]);
  console.log("The SQL calls accept a generated Prisma client.");
} finally {
  rmSync(cwd, { recursive: true, force: true });
}
