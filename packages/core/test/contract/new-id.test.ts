import { newId } from "@dlock/core/adapter";
import { expect, test } from "vitest";

test("ids are distinct UUIDs of version 4, in which every free digit takes all of its values", () => {
  const ids = Array.from({ length: 2_000 }, newId);
  expect(new Set(ids).size).toBe(ids.length);
  for (const id of ids) expect(id).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  const valueCounts = Array.from({ length: 36 }, (_, at) => new Set(ids.map((id) => id[at])).size);
  expect(valueCounts.reduce((bits, count) => bits + Math.log2(count), 0)).toBe(122);
});
