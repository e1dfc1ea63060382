import { MongoClient } from "mongodb";
import type { OpenLocker } from "../locker.js";

/** An insert and a delete with dlock's write concern. The insert fails with a duplicate key if the lock is taken. */
export const open: OpenLocker = async (url) => {
  const client = await MongoClient.connect(url);
  const { setName } = await client.db().command({ hello: 1 });
  const writeConcern = { w: setName === undefined ? 1 : "majority", journal: true } as const;
  const locks = client.db().collection<{ _id: string }>("bare", { writeConcern });
  return {
    acquire: async (key) => {
      await locks.insertOne({ _id: key });
      return () => locks.deleteOne({ _id: key });
    },
    close: () => client.close(),
  };
};
