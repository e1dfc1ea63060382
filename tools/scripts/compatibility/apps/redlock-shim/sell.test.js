const { REDLOCK, REDIS_URL } = process.env;
const { Lock } = require(REDLOCK === "4" ? "@dlock/redis/redlock4" : "@dlock/redis/redlock");
const { sell } = require(`./sell-${REDLOCK}.js`);

test("the dependency gets its lock from the drop-in", async () => {
  expect(await sell(REDIS_URL)).toBeInstanceOf(Lock);
});
