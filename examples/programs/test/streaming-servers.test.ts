import { once } from "node:events";
import { createServer, get, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { createLocks, type Locks } from "@dlock/core";
import { streamWithLock } from "@dlock/core/recipes";
import { isSelected, startRedis } from "@dlock/testbed";
import { sleep } from "@dlock/testbed/kit";
import { createAdaptorServer } from "@hono/node-server";
import type { Type } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { ExpressAdapter } from "@nestjs/platform-express";
import express from "express";
import Fastify from "fastify";
import type { Hono } from "hono";
import Koa from "koa";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { blocksOf, expectNoWarnings, importCode } from "./import-block.js";

interface Scope {
  readonly locks: Locks;
  readonly work: (options: { signal: AbortSignal }) => Promise<void>;
}

const block = (heading: string) => blocksOf("recipes/streaming.md", heading).join("");

function nodeTask({ work }: Scope) {
  async function* lines(signal: AbortSignal) {
    yield "started\n";
    await work({ signal });
    yield "done\n";
  }
  return (_: unknown, signal: AbortSignal) => Readable.from(lines(signal), { objectMode: false });
}

async function expressServer(code: string, scope: object): Promise<Server> {
  const app = express();
  await importCode(code, { ...scope, app });
  return createServer(app);
}

const servers: Record<string, (scope: Scope) => Promise<Server>> = {
  "the recipe for Express": (scope) => expressServer(block("Express"), scope),
  async "the recipe for Hono"(scope) {
    const { app } = await importCode<{ app: Hono }>(block("Hono"), scope);
    return createAdaptorServer({ fetch: app.fetch, overrideGlobalObjects: false }) as Server;
  },
  async "the recipe for Nest"(scope) {
    const { ExportController } = await importCode<{ ExportController: Type }>(block("Nest"), scope);
    const root = { module: class Root {}, controllers: [ExportController] };
    const app = await NestFactory.create(root, new ExpressAdapter(), { logger: false, abortOnError: false });
    return (await app.init()).getHttpServer();
  },
  "a Node stream in Express"(scope) {
    const code = block("Express").replace(/async function\*.*?^ {4}\}/ms, "nodeTask");
    expect(code).toContain("nodeTask");
    return expressServer(code, { ...scope, nodeTask: nodeTask(scope) });
  },
  async "a Node stream in Fastify"(scope) {
    const app = Fastify().get("/export", () => streamWithLock(scope.locks, "export", nodeTask(scope)));
    await app.ready();
    return app.server;
  },
  async "a Node stream in Koa"(scope) {
    const app = new Koa().use(async (context) => {
      context.body = await streamWithLock(scope.locks, "export", nodeTask(scope));
    });
    const handle = app.callback();
    return createServer((request, response) => void handle(request, response));
  },
};

describe.runIf(isSelected("redis"))("on Redis,", () => {
  let redisUrl: string;
  beforeAll(async () => {
    const redis = await startRedis();
    redisUrl = redis.url;
    return () => redis.stop();
  });

  describe.each(Object.entries(servers))("%s", (_, create) => {
    async function start() {
      const locks = await createLocks(redisUrl);
      onTestFinished(() => locks.close());
      expectNoWarnings(locks);
      const steps: string[] = [];
      locks.on("released", () => steps.push("released"));
      const finish = new AbortController();
      const work = vi.fn<Scope["work"]>(async ({ signal }) => {
        await vi.waitUntil(() => signal.aborted || finish.signal.aborted, { timeout: 60_000, interval: 5 });
        // A release that did not wait for the work would overtake it.
        await sleep(20);
        steps.push(signal.aborted ? "aborted" : "worked");
        signal.throwIfAborted();
      });
      const server = await create({ locks, work });
      onTestFinished(() => server.close().closeAllConnections());
      await once(server.listen(0, "127.0.0.1"), "listening");
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/export`;
      async function open(): Promise<IncomingMessage> {
        const [response] = await once(get(url), "response");
        await expect.poll(() => work.mock.calls.length).toBe(1);
        return response;
      }
      const expectFree = () => locks.withLock("export", { waitTimeout: 10_000 }, () => {});
      return { locks, server, url, steps, open, expectFree, finish: () => finish.abort() };
    }

    test("sends everything, and then releases", async () => {
      const { steps, open, finish } = await start();
      const response = await open();
      finish();
      expect(await text(response)).toMatch(/started.*done/s);
      expect(steps).toEqual(["worked", "released"]);
    });

    test("causes no warning about the listeners of the response", async () => {
      const { server, open } = await start();
      const [[, response]] = await Promise.all([once(server, "request"), open()]);
      expect(response.listenerCount("close")).toBeLessThanOrEqual(response.getMaxListeners());
    });

    test("stops the work, and then releases, when the client leaves", async () => {
      const { steps, open } = await start();
      (await open()).destroy();
      await expect.poll(() => steps.length).toBe(2);
      expect(steps).toEqual(["aborted", "released"]);
    });

    test("keeps no lock for a client that has left during the wait", async () => {
      const { locks, server, url, expectFree } = await start();
      const lock = await locks.acquire("export");
      const request = get(url).on("error", () => {});
      const [, response] = await once(server, "request");
      request.destroy();
      await once(response, "close");
      await lock.release();
      await expectFree();
    });

    test("keeps no lock after a HEAD request", async () => {
      const { url, finish, expectFree } = await start();
      finish();
      expect((await fetch(url, { method: "HEAD" })).status).toBe(200);
      await expectFree();
    });

    test("stops the work and the response after a loss", async () => {
      const { locks, steps, open } = await start();
      const body = text(await open()).catch(() => "cut off");
      await locks.close();
      expect(await body).not.toContain("done");
      await expect.poll(() => steps).toContain("aborted");
    });
  });
});
