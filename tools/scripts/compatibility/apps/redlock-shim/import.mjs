// A dependent package may also be an ES module with named imports.
import assert from "node:assert/strict";
import Redlock, { Lock } from "redlock";

assert.equal(Redlock.Lock, Lock);
