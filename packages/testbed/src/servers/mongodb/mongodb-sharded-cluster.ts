import { chooseEngine } from "../../engine/choose-engine.js";
import { Server, stopAll } from "../../engine/server.js";
import { software } from "../../engine/software.js";
import { skewedClockEnv } from "../../machine/clock.js";
import { freePort, loopback } from "../../network/free-port.js";
import { until } from "../../processes/until.js";
import { adminClient, answers, MongoDB, type StartedMongoDB, startMongoDB } from "./mongodb.js";

/** A cluster whose only shard and whose config server are replica sets of one member. */
export interface MongoDBShardedCluster {
  /** The second router's clock is a minute ahead, except in a container or without datefudge. */
  readonly routers: readonly [StartedMongoDB, StartedMongoDB];
  readonly shard: StartedMongoDB;
  stop(): Promise<void>;
}

/** Starts a sharded cluster with two routers. `mongos` has to be installed beside `mongod`. */
export async function startMongoDBShardedCluster(): Promise<MongoDBShardedCluster> {
  const servers: StartedMongoDB[] = [];
  const track = (server: StartedMongoDB): StartedMongoDB => {
    servers.push(server);
    return server;
  };
  const startSet = (role: string): Promise<StartedMongoDB> =>
    startMongoDB([`--${role}`, `--replSet=${role}`, "--oplogSize=100"]).then((member) => initiate(track(member), role));
  const skewed = await skewedClockEnv(60);
  try {
    const [config, shard] = await Promise.all([startSet("configsvr"), startSet("shardsvr")]);
    const routers = await Promise.all([startRouter(config, {}).then(track), startRouter(config, skewed).then(track)]);
    await routers[0].client.db("admin").command({ addShard: `shardsvr/${loopback}:${shard.port}` });
    return { routers, shard, stop: () => stopAll(servers) };
  } catch (error) {
    await stopAll(servers);
    throw error;
  }
}

async function initiate(member: StartedMongoDB, setName: string): Promise<StartedMongoDB> {
  const admin = member.client.db("admin");
  await admin.command({ replSetInitiate: { _id: setName, members: [{ _id: 0, host: `${loopback}:${member.port}` }] } });
  const isPrimary = async (): Promise<boolean> => (await admin.command({ hello: 1 }))["isWritablePrimary"];
  await until(isPrimary, 90_000, () => `${setName} has no primary`);
  return member;
}

async function startRouter(config: StartedMongoDB, env: Readonly<Record<string, string>>): Promise<StartedMongoDB> {
  const port = await freePort();
  const url = `mongodb://${loopback}:${port}/locks`;
  const mongod = software("mongodb");
  const mongos = { ...mongod, commands: mongod.commands.map((command) => command.replace(/mongod$/, "mongos")) };
  const args = [
    `--port=${port}`,
    `--bind_ip=${loopback}`,
    `--configdb=configsvr/${loopback}:${config.port}`,
    "--nounixsocket",
    "--quiet",
  ];
  // `engineFor` would return the cached engine of this backend, which runs `mongod`.
  const server = await Server.start(await chooseEngine(mongos), { software: mongos, args, env }, () => answers(url));
  return new MongoDB(url, await adminClient(url), server) as StartedMongoDB;
}
