/** The privileges that dlock needs on its tables. */
export const rowPrivileges = "SELECT, INSERT, UPDATE, DELETE";
