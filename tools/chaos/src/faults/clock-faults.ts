import type { Server } from "@dlock/testbed";
import type { Fault } from "./fault.js";

const hour = 3_600_000;

/** A server, and a function that reads its wall clock in milliseconds. */
export interface ServerClock {
  readonly server: Server;
  readonly readClock: () => Promise<number>;
}

/** Returns the clock faults for backends whose leases use the wall clock. They do not move the monotonic clock. */
export function clockFaults(serverClock: ServerClock): readonly Fault[] {
  // A jump of a few ttls or an hour expires leases early, as documented. Holds that are granted during the fault last
  // too long once the clock is corrected.
  const forward: Fault = {
    name: "clock-forward",
    movesClock: true,
    mayForgetHolds: true,
    async inject({ environment, random }) {
      const ms = random.pick([random.between(0.5, 4) * environment.ttl, hour]);
      await move(serverClock, ms);
      return () => move(serverClock, -ms);
    },
  };
  // This expires no hold, and is never undone. The jump is small, because it lengthens the locks of dead holders by the
  // same amount.
  const back: Fault = {
    name: "clock-back",
    movesClock: true,
    isInstant: true,
    async inject({ environment, random }) {
      await move(serverClock, -random.between(0.2, 0.3) * environment.ttl);
      return async () => {};
    },
  };
  return serverClock.server.clock ? [forward, back] : [];
}

/** Returns the clock faults for backends that do not depend on the wall clock. These faults excuse no lost hold. */
export function harmlessClockFaults(server: Server, pick: () => Promise<ServerClock>): readonly Fault[] {
  const by = (name: string, ms: number): Fault => ({
    name,
    movesClock: true,
    async inject() {
      const serverClock = await pick();
      await move(serverClock, ms);
      return () => move(serverClock, -ms);
    },
  });
  return server.clock ? [by("clock-forward", hour), by("clock-back", -hour)] : [];
}

async function move({ server, readClock }: ServerClock, ms: number): Promise<void> {
  const ahead = async (): Promise<number> => {
    const sentAt = Date.now();
    return (await readClock()) - (sentAt + Date.now()) / 2;
  };
  const before = await ahead();
  server.clock?.move(ms);
  const moved = (await ahead()) - before;
  if (Math.abs(moved - ms) > Math.abs(ms) / 2) {
    throw new Error(`The clock should have moved by ${ms.toFixed(0)} ms, but moved by ${moved.toFixed(0)} ms.`);
  }
}
