/** The seed of the first round (`DLOCK_FUZZ_SEED`, default 1). Each later round uses the next integer. */
export const fuzzSeed: number = Number(process.env["DLOCK_FUZZ_SEED"] ?? 1);

/** The number of rounds (`DLOCK_FUZZ_ROUNDS`, default 12). */
export const fuzzRounds: number = Number(process.env["DLOCK_FUZZ_ROUNDS"] ?? 12);

/** The test timeout for all rounds of one subject, in milliseconds. */
export const fuzzLimit: number = 60_000 + fuzzRounds * 10_000;
