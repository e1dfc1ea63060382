import type { Load, Standing, Workload } from "./workload.js";

const load = (
  name: string,
  title: string,
  work: Omit<Load, "task">,
  options: Pick<Workload, "fresh" | "once" | "only"> = {},
): Workload => ({ name, title, work: { task: "load", ...work }, ...options });

const free = (callers: number) =>
  load(`uncontended-${callers}`, `Uncontended, ${callers} in flight`, { callers, keys: "own" });

const standing = (task: Standing["task"], count: number, only?: "dlock"): Workload => ({
  name: `${task}-${count}`,
  title: `${count / 1_000} 000 ${task === "holds" ? "locks held" : "callers wait, each for its own key"}`,
  once: true,
  ...(only && { only }),
  work: { task, count },
});

const clients = { clients: 16, callers: 1, keys: "one" } as const;
const callers = { callers: 64, keys: "one" } as const;
const cold = { fresh: true, once: true };
const once = { once: true };

/** All workloads, in the order in which they run. */
export const workloads: readonly Workload[] = [
  { name: "first-lock", title: "From import to the first held lock", fresh: true, work: { task: "first-lock" } },
  load("cold", "The first second of a process, 1 in flight", { callers: 1, keys: "own" }, cold),
  free(1),
  free(8),
  free(32),
  free(64),
  load("delayed-8", "Requests take 1 ms longer, 8 in flight", { callers: 8, keys: "own", delay: 1 }),
  load("paused-1", "Two of five servers are paused, 1 in flight", { callers: 1, keys: "own", fault: "paused" }),
  load("faulty-8", "One server was killed, 8 in flight", { callers: 8, keys: "own", fault: "killed" }),
  load("clients-16", "One key, 16 clients, held for 1 ms", { ...clients, hold: 1 }),
  load("clients-16-long", "One key, 16 clients, held for 5 ms", { ...clients, hold: 5 }),
  load("callers-64", "One key, 64 callers of one process", callers),
  load("callers-64-hold", "One key, 64 callers of one process, held for 1 ms", { ...callers, hold: 1 }, once),
  load("callers-1000", "One key, 1 000 callers of one process", { ...callers, callers: 1_000 }, once),
  load("requests-25", "One key, 25 requests at a time on a pool of 20", { callers: 25, keys: "one" }, once),
  load("requests-100", "One key, 100 requests at a time on a pool of 20", { callers: 100, keys: "one" }, once),
  load(
    "readers-16",
    "One key, 16 clients, held for 1 ms, 9 of 10 read",
    { ...clients, hold: 1, readers: true },
    { only: "dlock" },
  ),
  load("processes-8", "One key, 8 processes, held for 1 ms", { ...clients, processes: 8, clients: 1, hold: 1 }, once),
  standing("holds", 1_000, "dlock"),
  standing("holds", 10_000, "dlock"),
  standing("waiters", 1_000),
  standing("waiters", 10_000, "dlock"),
];
