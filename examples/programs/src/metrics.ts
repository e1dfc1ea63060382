// Exports lock metrics for Prometheus at http://127.0.0.1:9464/metrics.
// dashboard.json is a Grafana dashboard for them, and alerts.yml has alert rules.
import { setTimeout as sleep } from "node:timers/promises";
import { createLocks } from "@dlock/core";
import { once } from "@dlock/core/recipes";
import { telemetry } from "@dlock/core/telemetry";
import { PrometheusExporter } from "@opentelemetry/exporter-prometheus";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import { lockUrl } from "./lock-url.js";

const [host, port] = [process.env["HOST"] ?? "127.0.0.1", Number(process.env["PORT"] ?? 9464)];
const exporter = new PrometheusExporter({ host, port, preventServerStart: true });
const meters = new MeterProvider({ readers: [exporter] });
const locks = await createLocks(lockUrl, { on: telemetry({ meter: meters.getMeter("dlock"), patterns: ["report"] }) });

const stop = new AbortController();
// Use `on` instead of `once`, so that a second signal cannot kill the process before it has closed its locks.
process.on("SIGTERM", () => stop.abort()).on("SIGINT", () => stop.abort());
await exporter.startServer();
console.log(`http://${host}:${port}/metrics`);

/** Simulates a customer. All customers compete for a few keys, which creates contention. */
async function shop(customer: number): Promise<void> {
  while (!stop.signal.aborted) {
    const key = `${customer % 2 === 0 ? "stock" : "invoice"}:${Math.floor(Math.random() * 3)}`;
    // Timeouts are ignored here, but they show up on the dashboard.
    await locks.withLock(key, { waitTimeout: 200 }, () => sleep(Math.random() * 50)).catch(() => {});
    await sleep(Math.random() * 100);
  }
}

const job = setInterval(() => void once(locks, "report", { every: 2_000 }, () => {}).catch(console.error), 2_000);
await Promise.all(Array.from({ length: 8 }, (_, n) => shop(n)));
clearInterval(job);
await locks.close({ grace: 5_000 });
await meters.shutdown();
