import { Random } from "@dlock/testbed/random";
import type { Disturbance, Link, LinkFault, Operation } from "../backends/link.js";
import type { Simulation } from "./simulation.js";

/** The length of a fault, as a part of the scale. Rare states lie where a renewal is due, and where a lease ends. */
const lengths = [0.05, 0.2, 0.33, 0.5, 0.66, 0.9, 1, 1, 1.3, 2];
/** Keeps runs short. It does not limit how long a single request is delayed. */
const maxLengthMs = 8_000;
/** All clients have closed by then, so a longer delay would show nothing more. */
const afterAnyRunMs = 300_000;

/** When faults begin, and how long they are. */
export interface FaultPlan {
  readonly from: number;
  readonly until: number;
  /** The time that matters most in the scenario, such as the ttl. Faults last up to twice as long. */
  readonly scaleMs: number;
}

interface FaultContext {
  readonly simulation: Simulation;
  readonly random: Random;
  readonly lengthMs: number;
}

/** Returns what the fault does to a message, when `leftMs` of the fault remain. */
type Effect = (random: Random, lengthMs: number, leftMs: number) => Disturbance | undefined;

const effects: Readonly<Record<string, Effect>> = {
  "refuses connections": () => ({ isRefused: true }),
  "loses requests": () => ({ requestDelayMs: Infinity }),
  "loses replies": () => ({ replyDelayMs: Infinity }),
  "holds requests back": (_random, _lengthMs, leftMs) => ({ requestDelayMs: leftMs }),
  "holds replies back": (_random, _lengthMs, leftMs) => ({ replyDelayMs: leftMs }),
  "reorders messages": (random, lengthMs) => ({
    requestDelayMs: random.next() ** 2 * lengthMs,
    replyDelayMs: random.next() ** 2 * lengthMs,
  }),
  "resets connections": (random, lengthMs) => ({ isReset: true, requestDelayMs: random.next() * lengthMs }),
  "strands requests": (random, lengthMs) => ({
    isReset: random.chance(0.5),
    requestDelayMs: anyDelay(random, lengthMs),
  }),
  "duplicates requests": (random, lengthMs) => ({ copyDelayMs: anyDelay(random, lengthMs / 4) }),
};

/** Returns a delay that can outlast the run: one in ten is more than nine times the median. */
function anyDelay(random: Random, medianMs: number): number {
  return Math.min(afterAnyRunMs, medianMs * (1 / (1 - random.next()) - 1));
}

const targets: readonly Operation[] = ["acquire", "acquire", "renew", "renew", "release", "raise", "admin"];

const faults: readonly ((context: FaultContext) => void)[] = [
  partition,
  partition,
  disturbNextRequests,
  disturbNextRequests,
  pauseBeforeReply,
  ({ simulation, random, lengthMs }) => {
    if (simulation.clients.length > 0) simulation.pause(random.pick(simulation.clients), lengthMs);
  },
  ({ simulation, random }) => {
    if (simulation.clients.length > 0 && random.chance(0.5)) simulation.crash(random.pick(simulation.clients));
  },
];

/** Plans faults, and resolves when the last of them is over. Stranded requests and copies may still arrive. */
export function injectFaults(simulation: Simulation, { from, until, scaleMs }: FaultPlan): Promise<void> {
  const { random, plannedFaults, chosenFaults, scheduler } = simulation;
  // Swarm testing: a run with few kinds of faults reaches states that the other kinds would prevent.
  const kinds = Array.from({ length: random.pick([1, 2, 3, 7]) }, () => random.pick(faults));
  const count = random.pick([2, 5, 10, 20]);
  let overAt = until;
  let at = from;
  for (let planned = 0; planned < count; planned++) {
    // A fault often follows another one, while the clients are still recovering.
    at =
      planned > 0 && random.chance(0.4) ? Math.min(until, at + random.next() * scaleMs) : random.between(from, until);
    const lengthMs = Math.min(maxLengthMs, scaleMs * random.pick(lengths) * random.between(0.95, 1.05));
    const fault = random.pick(kinds);
    const context = { simulation, random: new Random(random.fork()), lengthMs };
    const index = plannedFaults.length;
    plannedFaults.push(index);
    overAt = Math.max(overAt, at + 3 * lengthMs);
    if (chosenFaults?.includes(index) ?? true) scheduler.director.after(at - simulation.now, () => fault(context));
  }
  return new Promise((resolve) => scheduler.director.after(overAt - simulation.now, resolve));
}

/** Disturbs all messages of one client, of one server, between the two, or of the whole network. */
function partition(context: FaultContext): void {
  const { simulation, random, lengthMs } = context;
  if (simulation.clients.length === 0) return;
  const client = random.chance(0.6) ? random.pick(simulation.clients).machine : undefined;
  const server = random.chance(0.6) ? random.pick(simulation.servers) : undefined;
  const [name, effect] = random.pick(Object.entries(effects));
  const share = random.pick([1, 1, 0.4]);
  const endsAt = simulation.now + lengthMs;
  const isHit = (link: Link): boolean =>
    (client ?? link.client) === link.client && (server ?? link.server) === link.server;
  const between = `${client?.name ?? "all clients"} and ${server?.machine.name ?? "all servers"}`;
  disturb(context, `the network between ${between} ${name} (${share * 100} %)`, (link) =>
    isHit(link) && random.chance(share) ? effect(random, lengthMs, endsAt - simulation.now) : undefined,
  );
}

/** Hits a few requests of one kind and spares all others, so that later requests overtake them. */
function disturbNextRequests(context: FaultContext): void {
  const { simulation, random, lengthMs } = context;
  const target = random.pick(targets);
  const [name, effect] = random.pick(Object.entries(effects));
  let left = random.pick([1, 1, 2, 3, 5]);
  disturb(context, `the network ${name}, for the next ${left} of "${target}"`, (link, operation) => {
    if (operation !== target || left === 0) return undefined;
    left -= 1;
    simulation.trace.add(`has its "${target}" to ${link.server.machine.name} disturbed`);
    return effect(random, lengthMs, lengthMs);
  });
}

/** Pauses the next client that sends a certain request, so that it reads the reply late. */
function pauseBeforeReply(context: FaultContext): void {
  const { simulation, random, lengthMs } = context;
  const target = random.pick(targets);
  let isDone = false;
  disturb(context, `the next client to send "${target}" will pause`, (link, operation) => {
    const client = simulation.clients.find(({ machine }) => machine === link.client);
    if (operation !== target || isDone || client === undefined) return undefined;
    isDone = true;
    simulation.scheduler.director.after(0, () => simulation.pause(client, lengthMs));
    return undefined;
  });
}

function disturb({ simulation, lengthMs }: FaultContext, description: string, fault: LinkFault): void {
  simulation.trace.add(`for ${lengthMs.toFixed(0)} ms: ${description}`);
  simulation.linkFaults.add(fault);
  simulation.scheduler.director.after(lengthMs, () => simulation.linkFaults.delete(fault));
}
