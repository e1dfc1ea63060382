import type { Server } from "@dlock/testbed";
import type { Fault } from "./fault.js";

const hour = 3_600_000;

/** A server, and a function that resolves with its wall clock in ms. */
export interface Watched {
  readonly server: Server;
  readonly shows: () => Promise<number>;
}

/** Returns the faults for backends whose leases use the wall clock. The monotonic clock is not moved. */
export function clockFaults(watched: Watched): readonly Fault[] {
  // This ends leases early, as documented: the clock moves by a few ttls or by an hour. Holds that were granted then last too long after the clock
  // is set right.
  const forward: Fault = {
    name: "clock-forward",
    movesClock: true,
    forgets: true,
    async strike({ environment, random }) {
      const ms = random.pick([random.between(0.5, 4) * environment.ttl, hour]);
      await move(watched, ms);
      return () => move(watched, -ms);
    },
  };
  // This ends no hold, and the clock stays as it is. It moves only a little, because the locks of dead holders last longer by the same time.
  const back: Fault = {
    name: "clock-back",
    movesClock: true,
    brief: true,
    async strike({ environment, random }) {
      await move(watched, -random.between(0.2, 0.3) * environment.ttl);
      return async () => {};
    },
  };
  return watched.server.clock ? [forward, back] : [];
}

/** Returns the faults for backends where nothing depends on the wall clock. */
export function idleClockFaults(server: Server, pick: () => Promise<Watched>): readonly Fault[] {
  const by = (name: string, ms: number): Fault => ({
    name,
    movesClock: true,
    async strike() {
      const watched = await pick();
      await move(watched, ms);
      return () => move(watched, -ms);
    },
  });
  return server.clock ? [by("clock-forward", hour), by("clock-back", -hour)] : [];
}

async function move({ server, shows }: Watched, ms: number): Promise<void> {
  const ahead = async (): Promise<number> => {
    const asked = Date.now();
    return (await shows()) - (asked + Date.now()) / 2;
  };
  const before = await ahead();
  server.clock?.move(ms);
  const moved = (await ahead()) - before;
  if (Math.abs(moved - ms) > Math.abs(ms) / 2) {
    throw new Error(`the clock was to move by ${ms.toFixed(0)} ms, and moved by ${moved.toFixed(0)}`);
  }
}
