import { RedlockService } from "@anchan828/nest-redlock";
import { Redis } from "ioredis";

/** Takes a lock through the dependency, and resolves with it after the release. */
export async function sell(url: string): Promise<object> {
  const service = new RedlockService({ clients: [new Redis(url)] });
  const lock = await service.acquire(["stock:42"], 30_000);
  await lock.release();
  await service.quit();
  return lock;
}
