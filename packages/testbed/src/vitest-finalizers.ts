// A Vitest setup file that turns finalizers off. Many tests drop a lock that only has to block a key, and its warning
// DROPPED_LOCK would reach whichever test runs during a garbage collection. Tests of that warning start a process.
FinalizationRegistry.prototype.register = () => {};
