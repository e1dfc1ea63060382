// A request locks an order and enqueues a BullMQ job. A worker resumes the lock, ships the order and releases it.
import { createLocks } from "@dlock/core";
import { createTicket, releaseTicket, withTicket } from "@dlock/core/recipes";
import { type Job, Queue, QueueEvents, Worker } from "bullmq";

const url = process.env["REDIS_URL"] ?? "redis://127.0.0.1:6379";
const connection = { url, maxRetriesPerRequest: null };
const name = `shipping-${process.pid}`;
const locks = await createLocks(url, { prefix: `${name}:`, uses: ["tickets"] });

interface Shipment {
  readonly order: string;
  readonly ticket: string;
}

const queue = new Queue<Shipment>(name, { connection });

async function placeOrder(order: string): Promise<Job<Shipment>> {
  // The ttl has to cover the job's time in the queue.
  const ticket = await locks.withLock(order, (lock) => createTicket(lock, { ttl: 60_000 }));
  try {
    return await queue.add("ship", { order, ticket });
  } catch (error) {
    await releaseTicket(locks, ticket);
    throw error;
  }
}

async function ship({ data: { order, ticket } }: Job<Shipment>): Promise<string> {
  // These jobs are not retried, so a failure releases the lock instead of returning it to the ticket.
  const shipped = await withTicket(locks, ticket, { retryTtl: 0 }, () => `${order}: shipped`);
  return shipped?.result ?? `${order}: skipped, the ticket is used or expired`;
}

async function printState(order: string): Promise<void> {
  const { holders } = await locks.inspect(order);
  console.log(`${order}: ${holders.length > 0 ? "locked" : "free"}`);
}

const events = new QueueEvents(name, { connection });
await events.waitUntilReady();
const job = await placeOrder("order-7");
// Queues deliver at least once. Here the duplicate is deliberate.
const duplicate = await queue.add("ship", job.data);
await printState("order-7");

const workers = [1, 2].map(() => new Worker<Shipment, string>(name, ship, { connection }));
const results = await Promise.all(
  [job, duplicate].map((queued) => queued.waitUntilFinished(events) as Promise<string>),
);
for (const result of results.toSorted()) console.log(result);
await printState("order-7");

await Promise.all([...workers, events].map((client) => client.close()));
await queue.obliterate({ force: true });
await queue.close();
await locks.close();
