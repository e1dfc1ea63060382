import { type AcquireOptions, isLockError } from "@dlock/core";
import { acquireById, createTicket, extendById, extendTicket, releaseById, resumeTicket } from "@dlock/core/recipes";
import { now, sleep } from "../../time/clock.js";
import type { Access, Scene } from "./scene.js";
import { Stopwatch } from "../../time/stopwatch.js";

/** One action in a story. It does nothing if an earlier step has left the client without the lock that it needs. */
export interface Step {
  readonly name: string;
  readonly run: (scene: Scene) => Promise<unknown>;
}

/** Long enough for a client to give up on a connection and renew over another, and short enough to wait for. */
export const shortTtlMs = 6_000;
export const longTtlMs = 60_000;
const hastyTimeoutMs = 300;
/** While a shorter renewal may still take effect, core does not rely on a longer one. The step waits that out. */
const maxExtendMs = 15_000;
/** After this many requests, a waiter has announced itself and only polls. */
const queueingRequests = 5;
const burstSize = 9;
const id = "story";

export function acquire(options: AcquireOptions): Step {
  return { name: "acquire", run: async (scene) => scene.recordLock(await scene.client.acquire(scene.key, options)) };
}

/** The call comes last among many, so that a backend that batches attempts sends it in a batch. */
export function acquireInBurst(options: AcquireOptions): Step {
  return {
    name: "acquire along with other keys",
    async run(scene) {
      const others = Array.from({ length: burstSize }, () => scene.client.withLock(scene.context.key(), () => {}));
      await Promise.all([Promise.allSettled(others), acquire(options).run(scene)]);
    },
  };
}

/** A call that times out quickly, and a second one that takes over its claim. */
export function acquireAfterHastyCall(access: Access): Step {
  return {
    name: "two calls, of which one may time out",
    async run(scene) {
      const hasty = scene.client.withLock(scene.key, { ...access, waitTimeout: hastyTimeoutMs }, () => {});
      await Promise.all([Promise.allSettled([hasty]), acquire(access).run(scene)]);
    },
  };
}

/** The first call takes a place alone. The second takes one while two more are waiting, so the third takes over. */
export const takeTurns: Step = {
  name: "four calls at once",
  async run(scene) {
    const call = () => scene.client.withLock(scene.key, (lock) => scene.recordLock(lock));
    for (const result of await Promise.allSettled([call(), call(), call(), call()])) {
      if (result.status === "rejected") throw result.reason;
    }
  },
};

export function timeOut(access: Access): Step {
  return {
    name: "wait and time out",
    run: (scene) => Promise.allSettled([acquire({ ...access, waitTimeout: hastyTimeoutMs }).run(scene)]),
  };
}

export function waitForRival(access: Access): Step {
  return {
    name: "wait until the rival releases",
    run: (scene) => acquireBehindRival(scene, access),
  };
}

/** The rival takes the lock between the client's first two requests, which are a read and a write on some backends. */
export function loseRace(access: Access, rivalAccess: Access): Step {
  return {
    name: "lose a race, and wait",
    async run(scene) {
      const secondRequest = scene.requestCount + 2;
      scene.beforeRequest = () => (scene.requestCount === secondRequest ? scene.tryRival(rivalAccess) : undefined);
      try {
        await acquireBehindRival(scene, access);
      } finally {
        scene.beforeRequest = undefined;
      }
    },
  };
}

/** The rival releases its lock once the client has been refused and has had the time to join the queue. */
async function acquireBehindRival(scene: Scene, access: Access): Promise<void> {
  const refusal = new Promise<boolean>((resolve) => scene.client.on("contended", () => resolve(true)));
  const call = acquire(access).run(scene);
  const isRefused = await Promise.race([refusal, call]);
  if (!isRefused) return;
  const queuedAtCount = scene.requestCount + queueingRequests;
  const stopwatch = new Stopwatch();
  while (scene.requestCount < queuedAtCount && !(await stopwatch.passed(scene.context.slackMs))) await sleep(20);
  await scene.releaseRival();
  await call;
}

export function rivalAcquires(access: Access): Step {
  return { name: "the rival acquires", run: (scene) => scene.tryRival(access) };
}

export const renew: Step = { name: "renew", run: async ({ lock }) => lock?.extend() };
export const shorten: Step = { name: "shorten", run: async ({ lock }) => lock?.extend(shortTtlMs) };
export const downgrade: Step = { name: "downgrade", run: async ({ lock }) => lock?.downgrade() };

/** A release is retried until it is confirmed, and an application goes on without waiting for that. */
export const release: Step = {
  name: "release",
  // The disposal limits the wait for a delayed request. It also reports a loss, which many stories cause on purpose.
  run: async ({ lock }) =>
    lock?.[Symbol.asyncDispose]().catch((error: unknown) => {
      if (!isLockError(error, "LOCK_LOST")) throw error;
    }),
};

export const extend: Step = {
  name: "extend",
  async run({ lock }) {
    if (lock === undefined) return;
    for (const deadline = now() + maxExtendMs; now() < deadline; await sleep(500)) {
      await lock.extend(longTtlMs).catch(allowGivingUp);
      if (lock.signal.aborted || lock.certainFor() > longTtlMs / 2) return;
    }
  },
};

export const startCooldown: Step = leaseStep("expireIn", longTtlMs, async ({ lock }, ttl) => lock?.expireIn(ttl));

export const transferToTicket: Step = leaseStep("createTicket", shortTtlMs, async (scene, ttl) => {
  if (scene.lock === undefined) return false;
  scene.ticket = await createTicket(scene.lock, { ttl });
  return true;
});

export const lengthenTicket: Step = leaseStep("extendTicket", longTtlMs, async ({ client, ticket }, ttl) =>
  ticket === undefined ? false : extendTicket(client, ticket, { ttl }),
);

export const resume: Step = {
  name: "resumeTicket",
  async run(scene) {
    if (scene.ticket === undefined) return;
    scene.forgetLease();
    scene.recordLock(await resumeTicket(scene.client, scene.ticket));
  },
};

export const acquireId: Step = leaseStep("acquireById", shortTtlMs, async ({ client, key }, ttl) => {
  await acquireById(client, key, id, { ttl });
  return true;
});

export const extendId: Step = leaseStep("extendById", longTtlMs, ({ client, key }, ttl) =>
  extendById(client, key, id, { ttl }),
);

export const releaseId: Step = {
  name: "releaseById",
  async run(scene) {
    scene.forgetLease();
    await releaseById(scene.client, scene.key, id);
  },
};

/** Returns a step whose call promises a lease of `ttlMs` by resolving with true. */
function leaseStep(
  name: string,
  ttlMs: number,
  call: (scene: Scene, ttlMs: number) => Promise<boolean | undefined>,
): Step {
  return {
    name,
    async run(scene) {
      const sentAt = now();
      const isConfirmed = await call(scene, ttlMs);
      if (isConfirmed) scene.recordLease(sentAt, ttlMs);
    },
  };
}

/** A stalled connection may fail a call or cost the lock. Only a wrong claim to hold it fails the test. */
export function allowGivingUp(error: unknown): void {
  if (!isLockError(error) || !["LOCK_BACKEND", "LOCK_TIMEOUT", "LOCK_LOST"].includes(error.code)) throw error;
}
