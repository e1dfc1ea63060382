import assert from "node:assert/strict";
import { offers, type ConformanceTest } from "../../context/conformance-test.js";
import type { Offer } from "../../harness/harness.js";
import { now, sleep } from "../../time/clock.js";
import { assumeHoldLasted } from "../../time/short-holds.js";

/** Tests that compare a provider with its declared guarantees. */
export const guarantees: readonly ConformanceTest[] = [
  {
    id: "guarantees/declared",
    title: "the provider guarantees and offers exactly what its harness declares",
    async run(context) {
      const { provider } = await context.peer();
      assert.deepEqual(provider.guarantees, context.harness.guarantees);
      const claim = context.claim({ provider }, { key: context.key() });
      const offered = {
        inspect: provider.inspect !== undefined,
        forceRelease: provider.forceRelease !== undefined,
        // A harness need not list these eight, because a wrapper forwards whatever its inner provider has.
        list: provider.list !== undefined && offers(context.harness, "list"),
        revoke: provider.revoke !== undefined && offers(context.harness, "revoke"),
        evict: provider.evict !== undefined && offers(context.harness, "evict"),
        transfer: claim.transfer !== undefined && offers(context.harness, "transfer"),
        takeOver: claim.takeOver !== undefined && offers(context.harness, "takeOver"),
        tryAfter: claim.tryAfter !== undefined && offers(context.harness, "tryAfter"),
        waitTurn: claim.waitTurn !== undefined && offers(context.harness, "waitTurn"),
        downgrade: claim.downgrade !== undefined && offers(context.harness, "downgrade"),
        raise: claim.raise !== undefined,
      } satisfies Record<Exclude<Offer, "missingAtRelease" | "received">, boolean>;
      for (const [offer, present] of Object.entries(offered)) {
        assert.equal(
          present,
          offers(context.harness, offer as Offer),
          `${offer}: the harness and the provider disagree`,
        );
      }
      const session = "certainUntil" in claim;
      assert.equal(
        session,
        provider.guarantees.alive !== "lease",
        "a claim must have certainUntil for a session or connection, but not for a lease",
      );
    },
  },
  {
    id: "guarantees/alive-session",
    title: "a hold that is tied to a session or connection outlasts its ttl without renewal while its process lives",
    exempt: ({ alive }) => (alive === "lease" ? "alive: lease" : undefined),
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const claim = context.claim(local, { key, ttl: context.ttl });
      await context.acquireWithin(claim);
      assert.ok("certainUntil" in claim);
      for (const end = now() + 2 * context.lifetimeMs(claim); now() < end; await sleep(context.ttl / 4)) {
        const certainUntil = claim.certainUntil();
        await context.assertTaken(remote, key).catch((error: unknown) => {
          // A server ends the hold of a process that stalls for too long. The holder must have stopped trusting it.
          assumeHoldLasted(now() < certainUntil, "the hold ran out before its next heartbeat");
          throw error;
        });
      }
      assert.ok(claim.certainUntil() > now());
    },
  },
  {
    id: "guarantees/failover",
    title: "a failover keeps acknowledged holds, and the next token is larger",
    exempt: ({ failover }) => (failover === "keeps" ? undefined : `failover: ${failover}`),
    needs: ["server.failover"],
    runsAlone: true,
    async run(context) {
      const [local, remote] = [await context.peer(), await context.peer()];
      const key = context.key();
      const holder = context.claim(local, { key });
      const { token } = await context.acquireWithin(holder);
      await context.harness.server?.failover?.();
      await context.assertTaken(remote, key);
      assert.equal(await context.tryAcquire(holder), token);
      await holder.release();
      assert.ok((await context.assertFree(remote, key)) > token);
    },
  },
];
