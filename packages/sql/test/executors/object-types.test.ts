// The type check runs these assertions. `pnpm --filter scripts test:prisma` does the same for a generated Prisma client.
import type { conditionalUpdate, fencedUpdate, lockInTransaction, optimisticUpdate } from "@dlock/sql";
import type { PGlite } from "@electric-sql/pglite";
import type { TransactionClientContract } from "@adonisjs/lucid/types/database";
import type { EntityManager as MikroOrmManager } from "@mikro-orm/postgresql";
import type { MySql2Database } from "drizzle-orm/mysql2";
import type { NodePgDatabase } from "drizzle-orm/node-postgres";
import type { PostgresJsDatabase } from "drizzle-orm/postgres-js";
import type { SqliteRemoteDatabase } from "drizzle-orm/sqlite-proxy";
import type { Knex } from "knex";
import type { ControlledTransaction, Kysely, Transaction } from "kysely";
import type * as mariadb from "mariadb";
import type * as callbacks from "mysql2";
import type * as mysql from "mysql2/promise";
import type pg from "pg";
import type { Sql } from "postgres";
import type { Sequelize } from "sequelize";
import type { DatabasePool } from "slonik";
import type { DataSource, EntityManager, QueryRunner, Repository } from "typeorm";
import { expectTypeOf, test } from "vitest";
import type { prisma8Client } from "./prisma-8-client.js";
import type { PrismaClient, RawClient } from "./prisma-client.js";

type Locking = Parameters<typeof lockInTransaction>[0];
type Writing = Parameters<typeof fencedUpdate>[0];
type Reading = Parameters<typeof optimisticUpdate>[0];

type Tables = { readonly stock: { readonly id: number } };
type TransactionIn<Db extends { transaction(work: never): unknown }> = Parameters<Parameters<Db["transaction"]>[0]>[0];
type Drizzle = NodePgDatabase | PostgresJsDatabase | MySql2Database;
type Prisma8 = ReturnType<typeof prisma8Client>;
type Pools = pg.Pool | mysql.Pool | callbacks.Pool;

type Transactions =
  | Knex.Transaction
  | Transaction<Tables>
  | ControlledTransaction<Tables>
  | TransactionIn<Drizzle>
  | RawClient
  | EntityManager
  | QueryRunner
  | Repository<Tables>
  | pg.Client
  | pg.ClientBase
  | pg.PoolClient
  | mysql.Connection
  | mysql.PoolConnection
  | callbacks.Connection;

test("every call takes a library's transaction, and the updates also take its instance or pool", () => {
  expectTypeOf<Exclude<Transactions, Locking>>().toBeNever();
  type Instances = Knex | Kysely<Tables> | Drizzle | PrismaClient | DataSource | Pools;
  expectTypeOf<Exclude<Transactions | Instances, Writing>>().toBeNever();
  expectTypeOf<Exclude<Transactions | Instances, Reading>>().toBeNever();
  expectTypeOf<Parameters<typeof conditionalUpdate>[0]>().toEqualTypeOf<Writing>();
  expectTypeOf<Extract<Pools, Locking>>().toBeNever();
});

test("only optimisticUpdate refuses Prisma 8", () => {
  expectTypeOf<Exclude<TransactionIn<Prisma8>, Locking>>().toBeNever();
  expectTypeOf<Exclude<Prisma8 | TransactionIn<Prisma8>, Writing>>().toBeNever();
  expectTypeOf<Extract<Prisma8 | TransactionIn<Prisma8>, Reading>>().toBeNever();
});

test("the objects of other libraries do not compile", () => {
  type Others =
    | Sequelize
    | MikroOrmManager
    | TransactionClientContract
    | DatabasePool
    | Sql
    | PGlite
    | SqliteRemoteDatabase
    | mariadb.Connection
    | mariadb.Pool;
  expectTypeOf<Extract<Others, Locking | Writing | Reading>>().toBeNever();
});
