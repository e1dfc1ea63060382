/** The opcodes of ZooKeeper's protocol. */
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

/**
 * Containers need their own opcode. If `create` were used, the server would never clean the container up, and the
 * digest of its transaction log would be corrupted.
 */
export const createContainer = 19;
