/**
 * Faulty implementations of a user's `checkServerIdentity`, each with the text that the resulting error must contain.
 */
export const oddIdentityChecks: readonly (readonly [title: string, check: () => unknown, message: string])[] = [
  [
    "throws",
    () => {
      throw new Error("wrong server identity");
    },
    "wrong server identity",
  ],
  ["returns a string", () => "wrong server identity", "wrong server identity"],
  ["returns a promise", () => Promise.reject(new Error("wrong server identity")), "synchronously"],
];
