// As in @types/redlock, the CommonJS module is the class itself. An ES module cannot declare that, so this file is not generated.
import { Redlock } from "./dist/cjs/redlock/version-4/redlock.js";

export = Redlock;
