import { createLocks, type ProviderNotice } from "@dlock/core";
import { once, runNow } from "@dlock/core/recipes";
import { describe, expect, test } from "vitest";
import { openProvider } from "../helpers/fresh-database.js";
import { newTable, openServers } from "../helpers/server.js";

const daily = { every: 86_400_000 };

describe.each(await openServers("postgres"))("jobs with for-update on $name", ({ database }) => {
  const table = newTable();
  const open = (warning: (notice: ProviderNotice) => void = () => {}) =>
    createLocks(openProvider(database.url, { strategy: "for-update", table, connections: 4 }), { on: { warning } });

  test("an operator who follows the advice of runNow can rerun a finished job", async () => {
    await using service = await open();
    await using operator = await open();
    const ran = await once(service, "report", daily, (lock) => lock.fencingToken);
    const rerun = () => runNow(operator, "report", () => "ran");
    await expect(rerun()).rejects.toThrow(`by force (token ${ran!.result}) with the default grace`);
    await operator.forceRelease("report", { fencingToken: ran!.result });
    expect(await rerun()).toBe("ran");
  });

  test("a job without a period runs at each of several calls in a row", async () => {
    await using locks = await open();
    for (let call = 0; call < 10; call++) {
      expect(await once(locks, "drain", { ttl: 30_000, atLeast: 0 }, () => call)).toEqual({ result: call });
    }
  });

  test("finished jobs cause a warning when they occupy half of the connections", async () => {
    const warnings: string[] = [];
    await using locks = await open(({ code, message }) => code === "CONNECTIONS_TAKEN" && warnings.push(message));
    for (const key of ["first", "second"]) await once(locks, key, daily, () => {});
    expect(warnings).toEqual([expect.stringContaining("occupy 2 of 4 connections")]);
  });
});
