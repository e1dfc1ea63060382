import type { Claim } from "@dlock/core/adapter";
import { deadlineIn, staysPending } from "@dlock/testbed/kit";
import type { Redis } from "ioredis";
import { expect, onTestFinished } from "vitest";

type Client = Pick<Redis, "hset" | "pexpire" | "del" | "call">;

export const thread = "6f1c2a9e-3b7d-4c58-9e10-2d4f6a8b0c1e:17";
export const channelOf = (key: string) => `redisson_lock__channel:{${key}}`;

export async function heldByJava(client: Client, key: string) {
  await client.hset(key, thread, 1);
  await client.pexpire(key, 300_000);
}

export async function releaseByJava(client: Client, key: string, command: "PUBLISH" | "SPUBLISH") {
  await client.del(key);
  await client.call(command, channelOf(key), "0");
}

/** Resolves when the claim has stopped to poll. `woken` fails if only its timer, of 2 500 ms at least, can have ended the wait. */
export async function waitsForMessage(claim: Claim) {
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  for (let tries = 0; tries < 200; tries++) {
    expect(await claim.tryAcquire(deadlineIn())).toBeUndefined();
    const turn = Promise.resolve(claim.waitTurn?.(stop.signal));
    if (await staysPending(turn, 200)) {
      return { woken: async () => expect(await staysPending(turn, 2_000)).toBe(false) };
    }
  }
  throw new Error("the claim still polls");
}
