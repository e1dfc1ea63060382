import zookeeper from "node-zookeeper-client";
import type { OpenLocker } from "../locker.js";

/** Creates an ephemeral node, which fails if the lock is taken, and deletes it. */
export const open: OpenLocker = async (url) => {
  const client = zookeeper.createClient(new URL(url).host);
  await new Promise<void>((resolve) => {
    client.once("connected", resolve);
    client.connect();
  });
  return {
    acquire: async (key) => {
      const path = await toPromise<string>((done) => client.create(`/${key}`, zookeeper.CreateMode.EPHEMERAL, done));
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
