// Takes locks under OpenTelemetry's pg instrumentation, and prints what became of the spans.
import { createRequire } from "node:module";
import { createLocks } from "@dlock/core";
import { sqlProvider } from "@dlock/sql";
import { PgInstrumentation } from "@opentelemetry/instrumentation-pg";
import { TracerProvider } from "@opentelemetry/sdk-trace";

const [url, config] = process.argv.slice(2);
const spans = [];
const spanProcessors = [{ onStart: (span) => spans.push(span), onEnd() {} }];
new PgInstrumentation(JSON.parse(config)).setTracerProvider(new TracerProvider({ spanProcessors }));
createRequire(import.meta.url)("pg");
for (const strategy of ["version", "advisory", "for-update"]) {
  const provider = sqlProvider({ url }, { strategy });
  const locks = await createLocks(provider);
  for (const key of ["a", "b", "a"]) await locks.withLock(key, () => {});
  await locks.close();
  await provider.close();
}
const hasSql = spans.some(({ attributes }) => JSON.stringify(attributes).includes("pg_try_advisory_lock"));
console.log(JSON.stringify({ open: spans.filter(({ ended }) => !ended).length, hasSql }));
