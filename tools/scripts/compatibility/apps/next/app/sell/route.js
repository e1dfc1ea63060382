import { createLocks } from "@dlock/core";
import { redisProvider } from "@dlock/redis/ioredis";

export const dynamic = "force-dynamic";

export async function GET() {
  const provider = redisProvider({ url: process.env.REDIS_URL });
  const locks = await createLocks(provider);
  const sold = await locks.withLock("stock:42", ({ fencingToken }) => `sold ${fencingToken > 0n}`);
  await locks.close();
  await provider.close();
  return new Response(sold);
}
