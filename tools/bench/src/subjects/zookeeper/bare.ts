import zookeeper from "node-zookeeper-client";
import { type OpenLocker, takenError } from "../locker.js";

/** Creates an ephemeral sequential node and lists its siblings in one round trip, then deletes the node. */
export const open: OpenLocker = async (url) => {
  const client = zookeeper.createClient(new URL(url).host);
  await new Promise<void>((resolve) => {
    client.once("connected", resolve);
    client.connect();
  });
  const parents = new Set<string>();
  return {
    acquire: async (key) => {
      const parent = `/bare/${key}`;
      if (!parents.has(parent)) await toPromise((done) => client.mkdirp(parent, done));
      parents.add(parent);
      const [path, names] = await Promise.all([
        toPromise<string>((done) => client.create(`${parent}/lock-`, zookeeper.CreateMode.EPHEMERAL_SEQUENTIAL, done)),
        toPromise<string[]>((done) => client.getChildren(parent, done)),
      ]);
      if (names.length !== 1) throw takenError(key);
      return () => toPromise((done) => client.remove(path, done));
    },
    close: async () => client.close(),
  };
};

function toPromise<Value>(send: (done: (error: unknown, value?: Value) => void) => void): Promise<Value> {
  return new Promise((resolve, reject) =>
    send((error, value) => (error === null || error === undefined ? resolve(value as Value) : reject(error as Error))),
  );
}
