import type { Election, leader, LockTerm, Term } from "@dlock/core/recipes";
import { expectTypeOf, test, vi } from "vitest";

type Result = ReturnType<typeof leader>;

// The type check enforces these.
test("a mock of leader needs no throwIfLost, although callers can use it", () => {
  vi.fn<typeof leader>().mockReturnValue({} as Election);
  vi.fn<typeof leader>().mockReturnValue({
    ...({} as Election),
    async *terms(options) {
      yield { fencingToken: 1n, signal: options!.signal!, throwIfOver: (marginMs) => marginMs, async resign() {} };
    },
  });
  vi.fn<Election["terms"]>().mockReturnValue({} as AsyncGenerator<Term>);
  expectTypeOf<() => AsyncGenerator<Term>>().toExtend<Result["terms"]>();
  expectTypeOf<() => Election>().toExtend<typeof leader>();
  expectTypeOf<Result>().toExtend<Election<LockTerm>>();
  expectTypeOf((election: Result) => election.terms()).returns.toEqualTypeOf<AsyncIterableIterator<Term & LockTerm>>();
  expectTypeOf<ReturnType<Result["terms"]>>().toEqualTypeOf<AsyncIterableIterator<Term & LockTerm>>();
});
