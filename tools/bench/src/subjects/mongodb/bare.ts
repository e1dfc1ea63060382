import { MongoClient } from "mongodb";
import type { OpenLocker } from "../locker.js";

/** An insert and a delete with dlock's write concern. The insert fails with a duplicate key if the lock is taken. */
export const open: OpenLocker = async (url) => {
  const client = await MongoClient.connect(url, { writeConcern: { w: "majority", journal: true } });
  const locks = client.db().collection<{ _id: string }>("bare");
  return {
    acquire: async (key) => {
      await locks.insertOne({ _id: key });
      return () => locks.deleteOne({ _id: key });
    },
    close: () => client.close(),
  };
};
