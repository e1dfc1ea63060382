// A job takes a lock through BullMQ's own client, which wraps ioredis.
import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis";
import { Queue, QueueEvents, Worker } from "bullmq";

const { hostname: host, port } = new URL(process.env.REDIS_URL);
const options = { connection: { host, port: Number(port) } };
const queue = new Queue("orders", options);
const provider = redisProvider(await queue.getBackend().client);
const locks = await createLocks(provider);
const sell = () => locks.withLock("stock:42", ({ fencingToken }) => `sold ${fencingToken > 0n}`);
const worker = new Worker("orders", sell, options);
const events = new QueueEvents("orders", options);
const job = await queue.add("order", {});
console.log(await job.waitUntilFinished(events, 20_000));
await locks.close();
await provider.close();
await Promise.all([worker, events, queue].map((each) => each.close()));
