import type { Load, SteadyState, Workload } from "./workload.js";

const load = (
  name: string,
  title: string,
  work: Omit<Load, "task">,
  options: Pick<Workload, "roundTripMs" | "fresh" | "once" | "brief" | "only"> = {},
): Workload => ({ name, title, work: { task: "load", ...work }, ...options });

const uncontended = (callers: number) =>
  load(`uncontended-${callers}`, `Uncontended, ${callers} in flight`, { callers, keys: "new" });

const steadyState = (task: SteadyState["task"], count: number, only?: "dlock"): Workload => ({
  name: `${task}-${count}`,
  title: `${count.toLocaleString("en")} ${task === "holds" ? "locks held" : "callers, each waiting for its own key"}`,
  once: true,
  ...(only && { only: [only] }),
  work: { task, count },
});

const clients = { clients: 16, callers: 1, keys: "one" } as const;
const service = { clients: 4, callers: 16, keys: "one", spreadMs: 200 } as const;
const callers = { callers: 64, keys: "one" } as const;
const pair = { processes: 2, callers: 1, keys: "one" } as const;
const transfers = { clients: 4, callers: 1, keys: "ten", setSize: 4, holdMs: 5 } as const;
const cold = { fresh: true, once: true };
const network = { roundTripMs: 1 };
const briefOnNetwork = { ...network, brief: true };
const once = { once: true };

export const firstLock: Workload = {
  name: "first-lock",
  title: "From import to the first held lock",
  fresh: true,
  work: { task: "first-lock" },
};

/** All workloads, in the order in which they run. */
export const workloads: readonly Workload[] = [
  firstLock,
  load("cold", "The first second of a process, 1 in flight", { callers: 1, keys: "new" }, cold),
  uncontended(1),
  uncontended(8),
  uncontended(32),
  uncontended(64),
  load("network-1", "1 ms round trip, uncontended, 1 in flight", { callers: 1, keys: "new" }, network),
  load("network-64", "1 ms round trip, uncontended, 64 in flight", { callers: 64, keys: "new" }, network),
  load("network-256", "1 ms round trip, uncontended, 256 in flight", { callers: 256, keys: "new" }, network),
  load(
    "network-reused",
    "1 ms round trip, a reused key, 1 in flight",
    { callers: 1, keys: "reused" },
    { ...network, only: ["dlock", "bare"] },
  ),
  // The slower the network, the less CPU time distorts a duration that is given in round trips.
  {
    name: "round-trips",
    title: "100 ms round trip, until a lock is held",
    roundTripMs: 100,
    once: true,
    only: ["dlock"],
    work: { task: "round-trips" },
  },
  ...[2, 12, 200].map((setSize) =>
    load(
      `set-${setSize}`,
      `1 ms round trip, a set of ${setSize} free keys`,
      { callers: 1, keys: "new", setSize },
      network,
    ),
  ),
  load("transfers", "1 ms round trip, 4 clients, 4 of 10 keys, held for 1 to 9 ms", transfers, network),
  load("transfers-far", "100 ms round trip, 4 clients, 4 of 10 keys, held for 1 to 9 ms", transfers, {
    roundTripMs: 100,
  }),
  load("pair", "1 ms round trip, 2 processes, held for 1 to 9 ms", { ...pair, holdMs: 5 }, network),
  load("pair-short", "1 ms round trip, 2 processes, held for 1 ms", { ...pair, holdMs: 1 }, network),
  load("network-contended", "1 ms round trip, 16 clients, held for 1 to 9 ms", { ...clients, holdMs: 5 }, network),
  load("network-long-holds", "1 ms round trip, 16 clients, held for 1 to 99 ms", { ...clients, holdMs: 50 }, network),
  load("service", "1 ms round trip, 4 × 16 callers, held for 1 to 9 ms", { ...service, holdMs: 5 }, briefOnNetwork),
  load("service-short", "1 ms round trip, 4 × 16 callers, held for 1 ms", { ...service, holdMs: 1 }, briefOnNetwork),
  load(
    "network-own-waiters",
    "1 ms round trip, 8 callers of one process, held for 1 to 169 ms",
    { callers: 8, keys: "one", holdMs: 85 },
    { ...network, only: ["dlock"] },
  ),
  load(
    "network-burst",
    "1 ms round trip, a burst of 200 callers of one process, held for 20 ms",
    { callers: 200, keys: "one", holdMs: 20, burst: true },
    network,
  ),
  load("paused-1", "Two of five servers are paused, 1 in flight", { callers: 1, keys: "new", fault: "paused" }),
  load("faulty-8", "One server was killed, 8 in flight", { callers: 8, keys: "new", fault: "killed" }),
  load("clients-16", "One key, 16 clients, held for 1 ms", { ...clients, holdMs: 1 }),
  load("clients-16-long", "One key, 16 clients, held for 1 to 9 ms", { ...clients, holdMs: 5 }),
  load("callers-64", "One key, 64 callers of one process", callers),
  load("callers-64-hold", "One key, 64 callers of one process, held for 1 ms", { ...callers, holdMs: 1 }, once),
  load("callers-1000", "One key, 1,000 callers of one process", { ...callers, callers: 1_000 }, once),
  load("requests-25", "One key, 25 requests at a time on a pool of 20", { callers: 25, keys: "one" }, once),
  load("requests-100", "One key, 100 requests at a time on a pool of 20", { callers: 100, keys: "one" }, once),
  load(
    "readers-16",
    "One key, 16 clients, held for 1 ms, 9 of 10 read",
    { ...clients, holdMs: 1, readers: true },
    { only: ["dlock"] },
  ),
  load("processes-8", "One key, 8 processes, held for 1 ms", { ...clients, processes: 8, clients: 1, holdMs: 1 }, once),
  steadyState("holds", 1_000, "dlock"),
  steadyState("holds", 10_000, "dlock"),
  steadyState("waiters", 1_000),
  steadyState("waiters", 10_000, "dlock"),
];
