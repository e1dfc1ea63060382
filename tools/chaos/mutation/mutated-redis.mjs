// Which tests have to notice a mutant in which sources of the Redis lock. Each test file starts a server for each
// mutant, so the lists are short.

/**
 * `tests`: the files in the order in which they run, each with a pattern for the titles of the tests that count.
 * A pattern is matched against the test's own title, without the titles of its `describe` blocks.
 */
const part = (sources, tests) => ({
  inOrder: true,
  sources: sources.map((name) => `packages/redis/src/lock/${name}.ts`),
  tests: Object.fromEntries(
    Object.entries(tests).map(([name, titles]) => [`packages/redis/test/${name}.test.ts`, titles]),
  ),
});
const all = "";

export const redisParts = [
  part(["acquisition"], {
    "lock/attempts.slow": all,
    "lock/waiters": all,
    "lock/hand-over": "never asked",
    "lock/tokens": all,
  }),
  part(["redis-claim"], {
    "lock/attempts.slow": all,
    "lock/hand-over": all,
    "lock/waiters": "is idle|gives up|order none|that release",
    "lock/renewals.slow": "set back|longer renewal|costs one",
    "lock/inspection": "by their token",
  }),
  part(["lease", "renewals"], { "lock/renewals.slow": "^(?!a waiter is notified)", "lock/notices": "by a renewal" }),
  part(["queue-entry"], { "lock/waiters": all, "lock/attempts.slow": "leaves its place|resubscribes" }),
  part(["deployment"], {
    "lock/waiters": all,
    "lock/notices": all,
    "lock/attempts.slow": "free lock|rolled back|fails permanently|mistaken",
    "redisson/layout": "a hash with one field",
  }),
  part(["lease-provider", "lock-names", "lock-status"], {
    "lock/inspection": all,
  }),
  part(["transfer"], {
    // The tests of a ticket's expiry are left out: a busy machine can fail them, which would count as a kill.
    "conformance/standalone": "a ticket keeps|resume one ticket|renewal, transfer|a transfer that|attempt to resume",
  }),
  part(["retry-delay"], { "lock/retry-delay": all }),
  part(["script-error"], {
    "lock/attempts.slow": "another type|three times|gets no reply",
    "lock/renewals.slow": "refuses to renew|a transient error",
    "redisson/layout": "a counter that is no number",
    "lock/poison.slow": '^"inf" rejects|^a list rejects|^alone, never, is|of another type',
  }),
  part(["open-provider", "redis-provider"], {
    "servers/options": "unknown options|which library|is not a client|is never used|key prefix|the option prefix",
    "conformance/standalone": "guarantees and offers",
    "redisson/layout": "a hash with one field",
  }),
];
