import { createLocks } from "@dlock/core";
import { RequestContext, Transactional } from "@mikro-orm/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { newTable, openServers } from "../helpers/server.js";
import { mikroOrm } from "./library-cases.js";

const requestCount = 5;

describe.each(await openServers("postgres", "mariadb"))(
  "a lock around MikroORM's @Transactional() on $name",
  (server) => {
    test.each([
      ["loses updates", {}, 1],
      ["keeps every update with the manual's clear: true", { clear: true }, requestCount],
    ])("%s, if the request has loaded the entity before", async (_, options, expected) => {
      const table = newTable();
      await server.database.query(`CREATE TABLE ${table} (id int PRIMARY KEY, balance int)`);
      await server.database.query(`INSERT INTO ${table} VALUES (1, 0)`);
      const { em, entity, close } = await mikroOrm(server, table);
      onTestFinished(close);
      await using locks = await createLocks("memory:");
      const descriptor: PropertyDescriptor = {
        async value() {
          (await em.findOneOrFail(entity, 1)).balance += 1;
        },
      };
      const accounts = { em };
      Transactional(options)(accounts, "deposit", descriptor);

      // Every request loads the entity before the first one gets the lock, as a guard would.
      const gate = await locks.acquire("account:1");
      let loaded = 0;
      const request = async () => {
        await em.findOneOrFail(entity, 1);
        loaded += 1;
        if (loaded === requestCount) await gate.release();
        await locks.withLock("account:1", () => descriptor.value.call(accounts));
      };
      await Promise.all(Array.from({ length: requestCount }, () => RequestContext.create(em, request)));
      expect(await server.database.query(`SELECT balance FROM ${table}`)).toEqual([{ balance: expected }]);
    });
  },
);
