import type { ServerResponse } from "node:http";
import { LockClosedError, LockTimeoutError } from "@dlock/core";
import { LockErrorFilter } from "@dlock/nestjs";
import { Controller, Get, type MiddlewareConsumer, Module, Res } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ExpressAdapter } from "@nestjs/platform-express";
import { FastifyAdapter } from "@nestjs/platform-fastify";
import { expect, onTestFinished, test } from "vitest";

function timeOut(): never {
  throw new LockTimeoutError("stock", 0);
}

@Controller()
class Shop {
  @Get("busy")
  busy() {
    timeOut();
  }

  @Get("closed")
  closed() {
    throw new LockClosedError();
  }

  @Get("stream")
  stream(@Res() response: ServerResponse & { raw?: ServerResponse }) {
    (response.raw ?? response).write("the first half");
    timeOut();
  }
}

@Module({ controllers: [Shop] })
class Application {
  configure(consumer: MiddlewareConsumer) {
    consumer.apply(timeOut).forRoutes("middleware");
  }
}

test.each([
  ["Express", ExpressAdapter],
  ["Fastify", FastifyAdapter],
])("a LockErrorFilter that was created with new responds on %s", async (_, Adapter) => {
  const app = await NestFactory.create(Application, new Adapter(), { logger: false });
  await app.useGlobalFilters(new LockErrorFilter()).listen(0, "127.0.0.1");
  onTestFinished(() => app.close());
  const get = async (path: string) => {
    const response = await fetch(`${await app.getUrl()}/${path}`);
    return [response.status, await response.text()];
  };
  expect(await get("busy")).toEqual([409, '{"message":"Conflict","statusCode":409}']);
  expect(await get("middleware")).toEqual(await get("busy"));
  expect(await get("closed")).toEqual([503, '{"message":"Service Unavailable","statusCode":503}']);
  await expect(get("stream")).rejects.toThrow(/fetch failed|terminated/);
});
