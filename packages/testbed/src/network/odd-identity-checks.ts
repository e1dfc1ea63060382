/** Faulty implementations of a user's `checkServerIdentity`, each with the text that the resulting error must contain. */
export const oddIdentityChecks: readonly (readonly [way: string, check: () => unknown, said: string])[] = [
  [
    "throws",
    () => {
      throw new Error("not that one");
    },
    "not that one",
  ],
  ["says why in a string", () => "not that one", "not that one"],
  ["answers later", () => Promise.reject(new Error("not that one")), "synchronously"],
];
