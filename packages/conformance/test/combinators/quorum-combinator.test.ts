import { portion } from "@dlock/conformance";
import { quorum } from "@dlock/core/combinators";
import { describe } from "vitest";
import { virtualConformance } from "../model/virtual-time.js";
import {
  memoryMembers,
  members,
  quorumGuarantees as guarantees,
  withSessions,
  withTokenClock,
} from "./memory-members.js";

/** Every kind of quorum runs the quorum-specific conformance tests. */
const half = (index: number) => (id: string) => id.startsWith("quorum/") || portion(index, 2)(id);

describe("quorum, of leases", () =>
  virtualConformance(
    () => ({
      ...members,
      ...memoryMembers(5, (all) => quorum(all)),
      name: "quorum",
      guarantees,
    }),
    half(1),
  ));

describe("quorum, of leases whose tokens follow a known clock", () =>
  virtualConformance(
    () => ({
      ...members,
      ...memoryMembers(5, (all) => quorum(all.map(withTokenClock))),
      name: "proposing-quorum",
      guarantees,
    }),
    half(0),
  ));

describe("quorum, of leases and sessions", () =>
  virtualConformance(
    () => ({
      ...members,
      ...memoryMembers(5, (all) => quorum(all.map((one, place) => (place % 2 === 0 ? one : withSessions(one))))),
      name: "mixed-quorum",
      guarantees: { ...guarantees, alive: "session" },
    }),
    half(0),
  ));
