import { createLocks, isLockError, LockConfigError } from "@dlock/core";
import { withLocks } from "@dlock/core/recipes";

test.each(["memory:", "sqlite:./locks.db", "./dlock.config.js"])(
  "a CommonJS test in TypeScript requires dlock (%s)",
  async (where) => {
    const locks = await createLocks(where);
    expect(await locks.withLock("stock:42", () => "sold")).toBe("sold");
    expect(await withLocks(locks, ["a", "b"], () => "moved")).toBe("moved");
    await expect(locks.acquire("")).rejects.toBeInstanceOf(LockConfigError);
    await locks.close();
  },
);

test("isLockError recognizes an error from an adapter that Jest loads outside of the sandbox", async () => {
  const error: unknown = await createLocks("sqlite:./x.db?nonsense=1").catch((reason: unknown) => reason);
  expect(String(error)).toContain("nonsense");
  expect(isLockError(error)).toBe(true);
});
