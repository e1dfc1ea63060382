/** The privileges that dlock needs on its tables. */
export const rowRights = "SELECT, INSERT, UPDATE, DELETE";
