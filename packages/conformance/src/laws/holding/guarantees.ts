import assert from "node:assert/strict";
import { offers, type Law } from "../../context/law.js";
import type { Offer } from "../../harness/harness.js";
import { now, sleep } from "../../time/clock.js";

/** Laws that compare a provider with the guarantees that it declares. */
export const guarantees: readonly Law[] = [
  {
    id: "guarantees/declared",
    title: "the provider guarantees and offers what its harness says, no less and no more",
    async run(context) {
      const { provider } = await context.peer();
      assert.deepEqual(provider.guarantees, context.harness.guarantees);
      const claim = context.claim({ provider }, { key: context.key() });
      const offered = {
        inspect: provider.inspect !== undefined,
        forceRelease: provider.forceRelease !== undefined,
        // A harness of an earlier release does not name these four, and may test a provider that passes them on.
        list: provider.list !== undefined && offers(context.harness, "list"),
        revoke: provider.revoke !== undefined && offers(context.harness, "revoke"),
        evict: provider.evict !== undefined && offers(context.harness, "evict"),
        transfer: claim.transfer !== undefined && offers(context.harness, "transfer"),
        raise: claim.raise !== undefined,
        downgrade: claim.downgrade !== undefined,
        waitTurn: claim.waitTurn !== undefined,
      } satisfies Record<Offer, boolean>;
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
        "certainUntil is there for sessions and connections, left out for leases",
      );
    },
  },
  {
    id: "guarantees/alive-session",
    title: "a hold on a session or connection outlasts its ttl without renewal while its process lives",
    exempt: ({ alive }) => (alive === "lease" ? "alive: lease" : undefined),
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const claim = context.claim(here, { key, ttl: context.ttl });
      await context.acquireWithin(claim);
      for (const end = now() + 2 * context.lifetime(claim); now() < end; await sleep(context.ttl / 4)) {
        await context.assertTaken(there, key);
      }
      assert.ok("certainUntil" in claim && claim.certainUntil() > now());
    },
  },
  {
    id: "guarantees/failover",
    title: "a failover keeps the holds that were acknowledged, and the next token is larger",
    exempt: ({ failover }) => (failover === "keeps" ? undefined : `failover: ${failover}`),
    needs: ["server.failover"],
    runsAlone: true,
    async run(context) {
      const [here, there] = [await context.peer(), await context.peer()];
      const key = context.key();
      const holder = context.claim(here, { key });
      const { token } = await context.acquireWithin(holder);
      await context.harness.server?.failover?.();
      await context.assertTaken(there, key);
      assert.equal(await context.tryAcquire(holder), token);
      await holder.release();
      assert.ok((await context.assertFree(there, key)) > token);
    },
  },
];
