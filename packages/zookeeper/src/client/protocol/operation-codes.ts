/** The numbers by which ZooKeeper's protocol knows its operations. */
export const codes = {
  closeSession: -11,
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  sync: 9,
  getChildren: 12,
  check: 13,
  multi: 14,
  auth: 100,
  sasl: 102,
  getEphemerals: 103,
} as const;

/** A container needs its own code: made by `create`, it would never be cleaned up and would corrupt the digest of the log. */
export const createContainer = 19;
