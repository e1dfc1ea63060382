import { portion } from "@dlock/conformance";
import { createLocks, type Locks } from "@dlock/core";
import { CertificateAuthority, redisTls } from "@dlock/testbed";
import { paced, sleep, until } from "@dlock/testbed/kit";
import { describe, expect, test } from "vitest";
import { topologies } from "./tls-side.js";

const ours = await CertificateAuthority.create();
const { ca } = ours;
const strangers = await CertificateAuthority.create();
/** ms in which servers start and locks are taken. */
const validFor = 12_000;

/** `stop` closes what `open` has opened, and then the servers. */
function clientsOf(servers: { readonly secureUrl: string; stop(): Promise<void> }) {
  const opened: Locks[] = [];
  return {
    open: async (options: object) => {
      const locks = await createLocks({ url: servers.secureUrl, tls: { ca } }, options);
      opened.push(locks);
      return locks;
    },
    stop: async () => {
      await Promise.all(opened.map((locks) => locks.close()));
      await servers.stop();
    },
  };
}

// Each waits for its certificate to expire. The tests of a wrong certificate reconnect in the same way in all topologies.
const expiring = Object.entries(topologies).filter(([name]) => process.env["DLOCK_TEST_ALL"] || name === "one server");

// One after the other: all clients repeat their handshakes in this one process, and on a busy machine the handshakes of four would time out.
describe.each(expiring)("with %s that comes back with an expired certificate", (topology, start) => {
  const title = "holders lose what they hold in time, and waiters are served once it is renewed";
  const run = async (pace: number) => {
    const expiry = performance.now() + pace * validFor;
    const [brief, renewed] = [await ours.issue({ validFor: pace * validFor }), await ours.issue()];
    const { config, extras } = redisTls(ca, brief);
    const files = { ...extras.files, "renewed.crt": renewed.cert, "renewed.key": renewed.key };
    const servers = await start({ config, extras: { files } });
    const { open, stop } = clientsOf(servers);
    try {
      const notified: string[] = [];
      const on = { renewFailed: ({ error }: { readonly error: Error }) => void notified.push(error.message) };
      const held = await (await open({ ttl: pace * 9_000, on })).acquire("k");
      const waiting = (await open({ backendTimeout: pace * 60_000 })).acquire("k", { waitTimeout: pace * 60_000 });
      // It is awaited later. If the test ends before that, closing rejects it.
      waiting.catch(() => {});
      // Several attempts to connect, however slow the machine.
      const impatient = await open({ backendTimeout: pace * 6_000 });
      const givingUp = impatient.acquire("k", { waitTimeout: pace * 60_000 }).catch((error: unknown) => error);
      await sleep(300);
      expect(held.signal.aborted).toBe(false);

      await sleep(expiry - performance.now() + 1_000);
      await Promise.all(servers.servers.map(({ server }) => server.restart({ keepData: true })));
      await until(() => held.signal.aborted, pace * 20_000);
      expect(notified.join()).toContain("certificate has expired");
      expect(await impatient.tryAcquire("other").catch((error: unknown) => error)).toMatchObject({
        code: "LOCK_BACKEND",
        message: expect.stringContaining("certificate has expired"),
        retryable: true,
      });
      const error = (await givingUp) as Error;
      expect(error).toMatchObject({ code: "LOCK_BACKEND", retryable: true });
      expect(String((error.cause as Error).message)).toContain("certificate has expired");
      // A provider that starts now has never seen a valid certificate.
      const late = (await open({})).acquire("k");
      if (topology === "a quorum") await expect(late).rejects.toMatchObject({ code: "LOCK_BACKEND" });
      else await expect(late).rejects.toMatchObject({ code: "LOCK_CONFIG" });
      await expect(late).rejects.toThrow(/certificate that is not valid now.*certificate has expired/);

      // A sentinel's certificate cannot be set while it runs.
      if (topology === "Sentinel") return;
      for (const { client } of servers.servers) {
        await client.config("SET", "tls-cert-file", "renewed.crt", "tls-key-file", "renewed.key");
      }
      await (await waiting).release();
    } finally {
      await stop();
    }
  };
  test(title, paced(run));
});

const mistakes = [
  ["unknown authority", () => strangers.issue()],
  ["another host", () => ours.issue({ hosts: ["elsewhere.example"] })],
] as const;
/** Each with one of the mistakes. */
const places = Object.entries(topologies).map(([name, start], place) => [name, start, portion(place, 2)] as const);

describe.each(places)("with %s that is given a wrong certificate by mistake", (topology, start, isHere) => {
  test.each(mistakes.filter(([seen]) => isHere(seen)))(
    "of %s: waiters get the error, and are served once it is fixed",
    async (seen, issue) => {
      const [good, wrong] = [await ours.issue(), await issue()];
      const { config, extras } = redisTls(ca, good);
      const files = {
        ...extras.files,
        "wrong.crt": wrong.cert,
        "wrong.key": wrong.key,
        "right.crt": good.cert,
        "right.key": good.key,
      };
      const servers = await start({ config, extras: { files } });
      // A sentinel's certificate cannot be set while it runs.
      const nodes = topology === "Sentinel" ? servers.servers.slice(0, 2) : servers.servers;
      const show = async (which: string): Promise<void> => {
        for (const { client } of nodes) {
          await client.config("SET", "tls-cert-file", `${which}.crt`, "tls-key-file", `${which}.key`);
          for (const type of ["normal", "pubsub"]) await client.call("CLIENT", "KILL", "TYPE", type, "SKIPME", "yes");
        }
      };
      const { open, stop } = clientsOf(servers);
      try {
        const held = await (await open({ ttl: 3_000 })).acquire("k");
        const waiting = (await open({ backendTimeout: 60_000 })).acquire("k", { waitTimeout: 60_000 });
        waiting.catch(() => {});
        const impatient = await open({ backendTimeout: 2_000 });
        await (await impatient.acquire("other")).release();
        await show("wrong");
        await until(() => held.signal.aborted, 30_000);
        const received = async () => {
          const error = await impatient.tryAcquire("other").catch((reason: unknown) => reason);
          return error instanceof Error ? error : new Error("nothing is wrong");
        };
        await until(async () => (await received()).message.includes(seen), 30_000);
        expect(await received()).toMatchObject({ code: "LOCK_BACKEND", retryable: true });
        await show("right");
        await (await waiting).release();
      } finally {
        await stop();
      }
    },
  );
});
