import { startRedis } from "@dlock/testbed";
import { clockFaults } from "../../faults/clock-faults.js";
import type { Fault } from "../../faults/fault.js";
import { PasswordFile } from "../../faults/password-file.js";
import { addressMoved } from "../../faults/redis/address-moved.js";
import { publishDenied } from "../../faults/redis/publish-denied.js";
import { selectDenied } from "../../faults/redis/select-denied.js";
import { serverFaults } from "../../faults/server-faults.js";
import { slotsShort } from "../../faults/slots-short.js";
import type { Environment } from "../environment.js";
import { application, redisDrivers, maxSubscribeMs } from "./redis-application.js";
import { locksIn, redisCensus, redisResidue } from "./redis-residue.js";
import { redisRotation } from "./redis-rotation.js";

/** Starts one server. */
export async function redisEnvironment(workers: number, clock: boolean): Promise<Environment> {
  const redis = await startRedis(application.config, { clock });
  const file = new PasswordFile(application.password);
  const links = await Promise.all(Array.from({ length: workers }, () => redis.link()));
  const flushed: Fault = {
    name: "flushall",
    mayForgetHolds: true,
    losesTokens: true,
    isInstant: true,
    async inject() {
      const holds = (await locksIn(redis.client, application.databases)).length;
      await redis.client.flushall();
      return async () => holds > 0;
    },
  };
  /** The server rejects all commands that need memory. */
  const full: Fault = {
    name: "memory-full",
    async inject() {
      await redis.client.config("SET", "maxmemory", 1);
      const refusal: unknown = await redis.client.set("dlock-full", "").catch((error: unknown) => error);
      if (!String(refusal).includes("OOM")) throw new Error("Redis still accepts writes despite maxmemory.");
      return async () => {
        await redis.client.config("SET", "maxmemory", 0);
      };
    },
  };
  /** The server accepts fewer connections than it had before. */
  const short = slotsShort(async () => {
    const { connected_clients: count = "" } = await redis.info("clients");
    await redis.client.config("SET", "maxclients", Math.ceil(Number(count) * 0.75));
    const ended = Number(await redis.client.client("KILL", "USER", application.user));
    return { ended, open: () => redis.client.config("SET", "maxclients", 10_000) };
  });
  const readClock = async (): Promise<number> => {
    const [seconds, micros] = await redis.client.time();
    return Number(seconds) * 1_000 + Number(micros) / 1_000;
  };
  return {
    name: "redis",
    entries: links.map(({ url }) => ({ url: application.url(url), passwordFile: file.path })),
    drivers: redisDrivers,
    clientLinks: links,
    directEntry: { url: `${redis.url}/${application.database}` },
    ttl: 400,
    surgeCalls: 20_000,
    maxRecoveryMs: 4_000,
    deadWaiterDelayMs: 1_600,
    maxSubscribeMs,
    faults: [
      // The server has `appendonly`, so no process pauses after it has been wiped.
      ...serverFaults(() => redis.server, { loses: "holds", promise: "told-soon" }),
      flushed,
      full,
      selectDenied([redis.client], application.user),
      publishDenied([redis.client], application.user),
      redisRotation([redis.client], file),
      short,
      addressMoved(redis, links, application.config),
      ...clockFaults({ server: redis.server, readClock }),
    ],
    residue: () => redisResidue([redis.client], application.databases),
    census: () => redisCensus([redis.client], application.databases),
    stop: async () => {
      await redis.stop();
      file.remove();
    },
  };
}
