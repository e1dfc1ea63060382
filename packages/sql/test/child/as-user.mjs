import { createRequire } from "node:module";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { sqlProvider } from "@dlock/sql";
import createKnex from "knex";

// Root ignores permission bits. Given a user ID, the process continues as that user, with any extra groups. It loads
// the drivers first.
const [user = "", ...groups] = process.argv.slice(2);
const require = createRequire(import.meta.url);
const Base = require("knex/lib/dialects/better-sqlite3/index.js");
class Libsql extends Base {
  _driver() {
    return require("libsql");
  }
}
sqlProvider({ filename: "/loaded" });
// Set the V8 flag this late, because it forces Node to recompile its built-in modules.
setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc");
process.umask(0o022);
if (user !== "") {
  process.setgroups(groups.map(Number));
  process.setgid(Number(user));
  process.setuid(Number(user));
}
let providers = [];

const request = {
  key: "key",
  id: String(process.pid),
  owner: "test",
  ttl: 60_000,
  mode: "exclusive",
  limit: 1,
  join: false,
};
const calls = {
  async take(provider) {
    const claim = provider.claim(request);
    const token = await claim.tryAcquire(performance.now() + 2_000);
    await claim.release();
    return token === undefined ? "not free" : "taken";
  },
  hold: async (provider) =>
    (await provider.claim(request).tryAcquire(performance.now() + 2_000)) ? "held" : "not free",
  connect: async (provider) => void (await provider.connect()),
  inspect: async (provider) => void (await provider.inspect("key")),
  forceRelease: async (provider) => void (await provider.forceRelease("key")),
  createSchema: async (provider) => void (await provider.createSchema()),
};

async function answer({ call, file, usesKnex }) {
  if (call === "close") {
    await Promise.all(providers.map((provider) => provider.close()));
    providers = [];
    // libsql closes a file only on garbage collection, in the next turn of the event loop.
    collect();
    await new Promise(setImmediate);
    return "closed";
  }
  const connection = () => ({ filename: file });
  const knex = usesKnex && createKnex({ client: Libsql, connection, useNullAsDefault: true, log: { warn() {} } });
  const provider = sqlProvider(knex || { filename: file });
  providers.push(provider);
  try {
    return (await calls[call](provider)) ?? "done";
  } catch ({ name, code, field, value, message, retryable, cause }) {
    return { name, code, field, value, message, retryable, cause: cause instanceof Error };
  }
}

process.on("message", (order) => void answer(order).then((said) => process.send(said)));
process.send("ready");
