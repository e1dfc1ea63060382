// A bundle cannot load an adapter from a URL. This prints the error, which explains what to write instead.
import { createLocks } from "@dlock/core";

createLocks(process.argv[2]).catch((error) => console.log(error.message));
