import type { Server } from "@dlock/testbed";
import type { Fault } from "./fault.js";

interface About {
  /** Names what a restart without data loses. Default: there is no such fault. */
  readonly loses?: "holds" | "tables" | undefined;
  readonly what?: string;
}

/** Returns the faults of a server. `pick` chooses the server when a fault begins. */
export function serverFaults(
  pick: () => Server | Promise<Server>,
  { loses, what = "server" }: About = {},
): readonly Fault[] {
  const down = (name: string, keepData: boolean, more: Partial<Fault> = {}): Fault => ({
    name,
    ...more,
    async strike() {
      const server = await pick();
      await server.kill();
      return () => server.restart({ keepData });
    },
  });
  const paused: Fault = {
    name: `${what}-paused`,
    async strike() {
      const server = await pick();
      await server.pause();
      return () => server.resume();
    },
  };
  const wiped = down(`${what}-wiped`, false, {
    losesTokens: true,
    ...(loses === "holds" ? { forgets: true } : {}),
  });
  return [paused, down(`${what}-killed`, true), ...(loses === undefined ? [] : [wiped])];
}
