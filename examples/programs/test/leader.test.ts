import { createLocks } from "@dlock/core";
import { expect, test, vi } from "vitest";
import { blocksOf, importCode } from "./import-block.js";

interface Candidate {
  isLeader(): boolean;
  campaign(stop: AbortSignal): Promise<void>;
}

test("the guide's isLeader is true in one process, and in the other after that has stopped", async () => {
  const [code = ""] = blocksOf("leader.md", "Is this process the leader?");
  await using locks = await createLocks("memory:");
  const candidates = [await importCode<Candidate>(code, { locks }), await importCode<Candidate>(code, { locks })];
  const answers = () => candidates.map((candidate) => candidate.isLeader());
  const stops = [new AbortController(), new AbortController()];
  const campaigns = candidates.map((candidate, index) => candidate.campaign(stops[index]!.signal));

  await expect.poll(answers).toEqual([true, false]);
  stops[0]!.abort();
  await expect.poll(answers).toEqual([false, true]);
  stops[1]!.abort();
  await Promise.all(campaigns);
  expect(answers()).toEqual([false, false]);
});

test("the guide's isLeader is false after a pause of the process, before any timer has fired", async () => {
  const [code = ""] = blocksOf("leader.md", "Is this process the leader?");
  await using locks = await createLocks("memory:");
  const candidate = await importCode<Candidate>(code, { locks });
  const stop = new AbortController();
  const campaign = candidate.campaign(stop.signal);
  await expect.poll(() => candidate.isLeader()).toBe(true);

  const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 60_000);
  const answer = candidate.isLeader();
  clock.mockRestore();
  stop.abort();
  await campaign;
  expect(answer).toBe(false);
});
