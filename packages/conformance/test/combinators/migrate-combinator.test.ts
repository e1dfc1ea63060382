import { portion } from "@dlock/conformance";
import type { Guarantees, LockProvider } from "@dlock/core";
import { migrate } from "@dlock/core/combinators";
import { describe } from "vitest";
import { virtualConformance } from "../model/virtual-time.js";
import { memoryGuarantees, memoryMembers, members, withSessions } from "./memory-members.js";

const guarantees: Guarantees = { ...memoryGuarantees, order: "none" };
const offers = [...(members.offers ?? []), "downgrade"] as const;
const names = { from: "old", to: "new" };

describe("migrate, of two leases", () =>
  virtualConformance(
    () => ({
      ...members,
      ...memoryMembers(2, (both) => {
        const [from, to] = both as readonly [LockProvider, LockProvider];
        return migrate({ from, to, names });
      }),
      name: "migrate",
      offers,
      guarantees,
    }),
    portion(0, 2),
  ));

describe("migrate, of a lease and a session", () =>
  virtualConformance(
    () => ({
      ...members,
      ...memoryMembers(2, (both) => {
        const [from, to] = both as readonly [LockProvider, LockProvider];
        return migrate({ from, to: withSessions(to), names });
      }),
      name: "mixed-migrate",
      offers,
      guarantees: { ...guarantees, alive: "session" },
    }),
    portion(1, 2),
  ));

describe("migrate, with a harness from before it could downgrade", () =>
  virtualConformance(
    () => ({
      ...members,
      ...memoryMembers(2, (both) => {
        const [from, to] = both as readonly [LockProvider, LockProvider];
        return migrate({ from, to, names });
      }),
      name: "earlier-migrate",
      guarantees,
    }),
    (id) => id === "guarantees/declared",
  ));
