import { type Harness, portion } from "@dlock/conformance";
import type { LockProvider } from "@dlock/core";
import { observe, prefix, route } from "@dlock/core/combinators";
import { describe } from "vitest";
import { virtualConformance } from "../model/virtual-time.js";
import { memoryGuarantees, memoryMembers, members } from "./memory-members.js";

const forwarding = {
  ...members,
  offers: [...(members.offers ?? []), "downgrade", "transfer"],
} satisfies Partial<Harness>;

describe("prefix", () =>
  virtualConformance(
    () => ({
      ...forwarding,
      ...memoryMembers(1, ([only]) => prefix(only as LockProvider, "tenant:")),
      name: "prefix",
      longestKey: 1_024 - "tenant:".length,
      guarantees: memoryGuarantees,
    }),
    portion(0, 3),
  ));

describe("observe", () =>
  virtualConformance(
    () => ({
      ...forwarding,
      ...memoryMembers(1, ([only]) => observe(only as LockProvider, () => {})),
      name: "observe",
      guarantees: memoryGuarantees,
    }),
    portion(1, 3),
  ));

describe("route", () =>
  virtualConformance(
    () => ({
      ...forwarding,
      ...memoryMembers(2, (both) => {
        const [odd, even] = both as readonly [LockProvider, LockProvider];
        return route({ default: even, routes: { "*1": odd, "*3": odd, "*5": odd, "*7": odd, "*9": odd } });
      }),
      name: "route",
      guarantees: memoryGuarantees,
    }),
    portion(2, 3),
  ));
