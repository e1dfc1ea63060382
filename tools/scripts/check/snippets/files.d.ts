// Application files that examples in the documentation import.
declare module "*harness.js" {
  export const harness: import("@dlock/conformance").Harness;
}

// Not installed here.
declare module "sequelize" {
  export interface Transaction {
    readonly sequelize: Sequelize;
  }
  export interface Sequelize {
    query(sql: string, options?: { bind?: unknown[]; transaction?: Transaction }): Promise<[unknown[], unknown]>;
    transaction<Result>(work: (transaction: Transaction) => Promise<Result>): Promise<Result>;
  }
}
