import { defineContract, postgres15, postgresDriver } from "@prisma/orm-postgres/contract-builder";
import postgres from "@prisma/orm-postgres/runtime";

const contract = defineContract(
  { requiredCapabilities: [...postgres15, ...postgresDriver] },
  ({ field, model, type }) => {
    const fields = { id: field.column(type.Int()).id(), balance: field.column(type.Int()) };
    return { models: { Account: model("Account", { fields }).sql({ table: "account" }) } };
  },
);

/** The tests create their tables themselves, and Prisma would warn that it has not signed the database. */
const log = { info() {}, warn() {}, error() {} };

/** Builds a Prisma 8 client with one model, for the table `account`. */
export function prisma8Client(url: string) {
  return postgres({ contract, url, log });
}
