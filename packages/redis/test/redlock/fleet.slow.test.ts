import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { openRedis, startRedisCluster, startRedisQuorum } from "@dlock/testbed";
import { name } from "@dlock/testbed/kit";
import { afterAll, expect, test } from "vitest";

const rounds = process.env["DLOCK_TEST_ALL"] === "1" ? 1_000 : 60;
const program = fileURLToPath(new URL("contender.mjs", import.meta.url));
const [one, cluster, three] = await Promise.all([openRedis(), startRedisCluster(), startRedisQuorum(3)]);
afterAll(() => Promise.all([cluster.stop(), three.stop()]));

test.each([
  ["one server", [one.port]],
  ["a cluster", cluster.nodes.map(({ port }) => port)],
  ["three servers", three.nodes.map(({ port }) => port)],
])(
  `processes with redlock 4, with redlock 5 and with this class never overlap on %s, and each has ${rounds} sections`,
  async (deployment, ports) => {
    const resource = name();
    const reported: string[] = [];
    const start = (kind: string, count: number): ChildProcess => {
      const child = spawn(process.execPath, [program, kind, deployment, ports.join(), resource, String(count)], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      child.stdout?.on("data", (data) => reported.push(...String(data).trim().split("\n")));
      return child;
    };
    const lasting = ["ours", "four", "five"].map((kind) => once(start(kind, rounds), "exit"));
    // Processes are killed at arbitrary points, most often in a critical section or during a request.
    for (const kind of ["ours", "four", "five", "ours"]) {
      const killed = start(kind, 1_000_000);
      if (killed.stdout) await once(killed.stdout, "data");
      killed.kill("SIGKILL");
      await once(killed, "exit");
    }
    expect(await Promise.all(lasting)).toEqual(Array.from({ length: 3 }, () => [0, null]));
    expect(reported.filter((line) => line === "overlap")).toEqual([]);
    expect(reported.filter((line) => line === "done").length).toBeGreaterThanOrEqual(3 * rounds);
  },
);
