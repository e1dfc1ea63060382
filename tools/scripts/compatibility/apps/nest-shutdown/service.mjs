// A NestJS service whose requests, queue jobs and scheduled job all use the database under a lock.
import "reflect-metadata";
import { setTimeout as sleep } from "node:timers/promises";
import { mongodbProvider } from "@dlock/mongodb";
import { DlockModule, Once, WithLock } from "@dlock/nestjs";
import { MikroOrmModule } from "@mikro-orm/nestjs";
import { MikroORM, PostgreSqlDriver } from "@mikro-orm/postgresql";
import { BullModule, Processor, WorkerHost } from "@nestjs/bullmq";
import { Controller, Module, Post } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { getConnectionToken, MongooseModule } from "@nestjs/mongoose";
import { Interval, ScheduleModule } from "@nestjs/schedule";
import { getConnectionToken as getSequelizeToken, SequelizeModule } from "@nestjs/sequelize";
import { getDataSourceToken, TypeOrmModule } from "@nestjs/typeorm";

const [ormName, place, name] = process.argv.slice(2);
const { REDIS_URL, POSTGRES_URL, MONGODB_URL } = process.env;
const orm = {
  typeorm: {
    module: () => TypeOrmModule.forRoot({ type: "postgres", url: POSTGRES_URL }),
    token: getDataSourceToken(),
    backend: () => POSTGRES_URL,
    query: (source) => source.query("SELECT 1"),
  },
  sequelize: {
    module: () => SequelizeModule.forRoot({ dialect: "postgres", uri: POSTGRES_URL, logging: false }),
    token: getSequelizeToken(),
    backend: () => POSTGRES_URL,
    query: (sequelize) => sequelize.query("SELECT 1"),
  },
  mikroorm: {
    module: () =>
      MikroOrmModule.forRoot({
        driver: PostgreSqlDriver,
        clientUrl: POSTGRES_URL,
        discovery: { warnWhenNoEntities: false },
      }),
    token: MikroORM,
    backend: () => POSTGRES_URL,
    query: ({ em }) => em.getConnection().execute("SELECT 1"),
  },
  mongoose: {
    module: () => MongooseModule.forRoot(MONGODB_URL),
    token: getConnectionToken(),
    backend: mongodbProvider,
    query: (connection) => connection.db.command({ ping: 1 }),
  },
}[ormName];

async function work(kind, ms) {
  console.log(`began ${kind}`);
  await sleep(ms);
  await orm.query(app.get(orm.token));
  console.log(`ended ${kind}`);
}

function decorate({ prototype }, method, ...decorators) {
  const descriptor = Object.getOwnPropertyDescriptor(prototype, method);
  Object.defineProperty(prototype, method, Reflect.decorate(decorators, prototype, method, descriptor));
}

class Shop {
  buy() {
    return work("request", 200);
  }
}
decorate(Shop, "buy", Post(), WithLock("stock"));
Controller()(Shop);

class Shipping extends WorkerHost {
  process(job) {
    return work("job", 100 + (job.id % 5) * 100);
  }
}
decorate(
  Shipping,
  "process",
  WithLock((job) => `order:${job.id % 3}`),
);
Processor(name, { concurrency: 5 })(Shipping);

class Report {
  send() {
    return work("tick", 470);
  }
}
decorate(Report, "send", Interval(500), Once("report", { atLeast: 0 }));

const useFactory = (client) => ({ backend: orm.backend(client), prefix: `${name}:`, ttl: 600_000 });
const imports = [
  DlockModule.forRootAsync({ inject: [orm.token], useFactory }),
  orm.module(),
  ScheduleModule.forRoot(),
  BullModule.forRoot({ connection: { url: REDIS_URL } }),
  BullModule.registerQueue({ name }),
];
class App {}
Module({
  imports: place === "first" ? imports : imports.toReversed(),
  controllers: [Shop],
  providers: [Shipping, Report],
})(App);

const app = await NestFactory.create(App, { logger: ["error"] });
// Some ORMs reconnect on demand, so a successful query does not prove that the disconnect came last.
const client = app.get(orm.token);
const method = ormName === "typeorm" ? "destroy" : "close";
const disconnect = client[method].bind(client);
client[method] = (...args) => {
  console.log("disconnected");
  return disconnect(...args);
};
app.getHttpServer().on("request", (_, response) => {
  // Nest would wait until an idle connection times out.
  response.setHeader("connection", "close");
  console.log("accepted");
});
await app.enableShutdownHooks().listen(0, "127.0.0.1");
console.log(await app.getUrl());
