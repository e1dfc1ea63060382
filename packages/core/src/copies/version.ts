/** The version of this package. `release:next` writes this line. */
export const version: string = "0.16.0";
