import type { Server } from "@dlock/testbed";
import type { Fault } from "./fault.js";

interface ServerFaultOptions {
  /** What a restart without data loses. If omitted, the server is never wiped. */
  readonly loses?: "holds" | "tables" | undefined;
  /** What holds in spite of that loss. */
  readonly promise?: Fault["promise"];
  /** The prefix of the faults' names. */
  readonly what?: string;
}

/** Returns the faults that pause, kill and wipe a server. `pick` chooses the server each time that a fault starts. */
export function serverFaults(
  pick: () => Server | Promise<Server>,
  { loses, promise, what = "server" }: ServerFaultOptions = {},
): readonly Fault[] {
  const down = (name: string, keepData: boolean, traits: Partial<Fault> = {}): Fault => ({
    name,
    ...traits,
    async inject() {
      const server = await pick();
      await server.kill();
      return () => server.restart({ keepData });
    },
  });
  const paused: Fault = {
    name: `${what}-paused`,
    async inject() {
      const server = await pick();
      await server.pause();
      return () => server.resume();
    },
  };
  const wiped = down(`${what}-wiped`, false, {
    losesTokens: true,
    ...(loses === "holds" ? { mayForgetHolds: true } : {}),
    ...(promise !== undefined && { promise }),
  });
  return [paused, down(`${what}-killed`, true), ...(loses === undefined ? [] : [wiped])];
}
