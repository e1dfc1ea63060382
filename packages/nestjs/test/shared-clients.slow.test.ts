import { createLocks } from "@dlock/core";
import { route } from "@dlock/core/combinators";
import { mongodbProvider } from "@dlock/mongodb";
import { type DlockAsyncOptions, DlockModule, Locks } from "@dlock/nestjs";
import { redisProvider } from "@dlock/redis/ioredis";
import { sqlProvider } from "@dlock/sql";
import { type Backend, isSelected, openMongoDB, openPostgres, openRedis } from "@dlock/testbed";
import type { DynamicModule } from "@nestjs/common";
import { getConnectionToken, MongooseModule } from "@nestjs/mongoose";
import { Test } from "@nestjs/testing";
import { TypeOrmModule } from "@nestjs/typeorm";
import { Redis } from "ioredis-5";
import { type Connection, createConnection, mongo } from "mongoose";
import { DataSource } from "typeorm";
import type { PostgresDriver } from "typeorm/driver/postgres/PostgresDriver.js";
import { describe, expect, onTestFinished, test } from "vitest";

interface Client extends DlockAsyncOptions {
  readonly name: string;
  readonly backend: Backend;
  readonly open: () => Promise<{ readonly url: string; stop(): Promise<unknown> }>;
  readonly module: (url: string) => DynamicModule;
}

const clients: readonly Client[] = [
  {
    name: "Mongoose",
    backend: "mongodb",
    open: openMongoDB,
    module: (url) => MongooseModule.forRoot(url),
    inject: [getConnectionToken()],
    useFactory: (connection: Connection) => ({ backend: mongodbProvider(connection), grace: 0 }),
  },
  {
    name: "Mongoose, closed in the first hook",
    backend: "mongodb",
    open: openMongoDB,
    module: (url) => ({
      module: class DatabaseModule {},
      global: true,
      providers: [
        { provide: "db", useFactory: () => createConnection(url).asPromise() },
        { provide: "close", inject: ["db"], useFactory: (db: Connection) => ({ onModuleDestroy: () => db.close() }) },
      ],
      exports: ["db"],
    }),
    inject: ["db"],
    useFactory: (connection: Connection) => ({ backend: mongodbProvider(connection), grace: 0 }),
  },
  {
    name: "MongoDB, behind a combinator",
    backend: "mongodb",
    open: openMongoDB,
    module: (url) => ({
      module: class DatabaseModule {},
      global: true,
      providers: [
        { provide: "db", useFactory: () => mongo.MongoClient.connect(url) },
        {
          provide: "close",
          inject: ["db"],
          useFactory: (db: mongo.MongoClient) => ({ onApplicationShutdown: () => db.close() }),
        },
      ],
      exports: ["db"],
    }),
    inject: ["db"],
    useFactory: (client: mongo.MongoClient) => ({
      backend: route({ routes: { "*": mongodbProvider(client.db()) } }),
      grace: 0,
    }),
  },
  {
    name: "TypeORM",
    backend: "postgres",
    open: openPostgres,
    module: (url) => TypeOrmModule.forRoot({ type: "postgres", url }),
    inject: [DataSource],
    useFactory: (source: DataSource) => ({ backend: sqlProvider((source.driver as PostgresDriver).master), grace: 0 }),
  },
  {
    name: "ioredis",
    backend: "redis",
    open: openRedis,
    module: (url) => ({
      module: class RedisModule {},
      global: true,
      providers: [
        { provide: Redis, useFactory: () => new Redis(url) },
        { provide: "quit", inject: [Redis], useFactory: (redis: Redis) => ({ onModuleDestroy: () => redis.quit() }) },
      ],
      exports: [Redis],
    }),
    inject: [Redis],
    useFactory: (redis: Redis) => ({ backend: redisProvider(redis), grace: 0 }),
  },
];

describe.for(clients)("on the application's $name client", ({ name, backend, open, module, ...options }) => {
  test.runIf(isSelected(backend)).for(["first", "last"])(
    "shutdown frees a lock if dlock is imported %s",
    async (place) => {
      const server = await open();
      onTestFinished(async () => void (await server.stop()));
      const imports = [DlockModule.forRootAsync(options), module(server.url)];
      if (place === "last") imports.reverse();
      const app = await (await Test.createTestingModule({ imports }).compile()).init();
      await using observer = await createLocks(server.url);
      try {
        await app.get(Locks).acquire(name, { ttl: 600_000 });
        expect((await observer.inspect(name)).holders).toHaveLength(1);
      } finally {
        await app.close();
      }
      expect((await observer.inspect(name)).holders).toEqual([]);
    },
  );
});
