// Starts workerd and sends it overlapping requests, each of which must see a different count.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import workerd from "workerd";

const signal = AbortSignal.timeout(120_000);
const server = spawn(workerd.default, ["serve", "workerd.capnp", "--verbose", "--control-fd=3"], {
  stdio: ["ignore", "inherit", "inherit", "pipe"],
});
try {
  const [listening] = await once(server.stdio[3], "data", { signal });
  const { port } = JSON.parse(listening);
  const expected = Array.from({ length: 12 }, (_, count) => String(count));
  for (const backend of ["redis", "postgres"]) {
    const visit = async () => (await fetch(`http://127.0.0.1:${port}/${backend}`, { signal })).text();
    assert.deepEqual(new Set(await Promise.all(expected.map(visit))), new Set(expected));
  }
  console.log("no update was lost");
} finally {
  server.kill("SIGKILL");
}
