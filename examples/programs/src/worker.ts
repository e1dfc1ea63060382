// Two BullMQ workers process jobs concurrently, but never two jobs of the same customer. BullMQ and the locks share a
// Redis server.
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { type Job, Queue, QueueEvents, Worker } from "bullmq";

const url = process.env["REDIS_URL"] ?? "redis://127.0.0.1:6379";
const connection = { url, maxRetriesPerRequest: null };
const name = `payments-${process.pid}`;
const locks = await createLocks(url);
const balances = new Map<string, number>();
const booked = new Set<string | undefined>();

interface Payment {
  readonly customer: string;
  readonly amount: number;
}

/** This is a read-modify-write, so two concurrent calls for one customer would lose a payment. */
async function book({ id, data: { customer, amount } }: Job<Payment>): Promise<void> {
  // BullMQ retries a job whose worker crashed or lost the lock, even if the payment was already booked.
  if (booked.has(id)) return;
  const balance = balances.get(customer) ?? 0;
  await sleep(10);
  // With a real database, make these two writes in one transaction.
  balances.set(customer, balance + amount);
  booked.add(id);
}

const workers = [1, 2].map(
  () =>
    new Worker<Payment>(
      name,
      // If the job cannot get the lock within 20 s, it fails and BullMQ retries it.
      (job) => locks.withLock(`customer:${job.data.customer}`, { waitTimeout: 20_000 }, () => book(job)),
      { connection, concurrency: 5 },
    ),
);
const queue = new Queue(name, { connection });
// Each `waitUntilFinished` call adds a listener.
queue.setMaxListeners(0);
const events = new QueueEvents(name, { connection });
await events.waitUntilReady();
const payments = Array.from({ length: 30 }, (_, n) => ({ customer: ["Ada", "Grace", "Edsger"][n % 3], amount: 10 }));
const jobs = await queue.addBulk(payments.map((data) => ({ name: "pay", data, opts: { attempts: 3 } })));
await Promise.all(jobs.map((job) => job.waitUntilFinished(events)));

for (const [customer, balance] of balances) console.log(`${customer}: ${balance}`);
await Promise.all([...workers, events].map((client) => client.close()));
await queue.obliterate({ force: true });
await queue.close();
await locks.close();
