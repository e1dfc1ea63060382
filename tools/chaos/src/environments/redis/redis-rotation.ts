import { credentialsRotated } from "../../faults/credentials-rotated.js";
import type { Fault } from "../../faults/fault.js";
import type { PasswordFile } from "../../faults/password-file.js";
import type { AdminClient } from "../../faults/redis/admin-client.js";
import { application } from "./redis-application.js";

/** Returns the fault that changes the password of the workers' user on all servers. */
export function redisRotation(servers: readonly AdminClient[], file: PasswordFile): Fault {
  const { user, password } = application;
  const callAll = (...command: readonly [string, ...string[]]) =>
    Promise.all(servers.map((server) => server.call(...command)));
  return credentialsRotated({
    file,
    password,
    change: (to) => callAll("ACL", "SETUSER", user, "resetpass", `>${to}`),
    cut: async () => (await callAll("CLIENT", "KILL", "USER", user)).reduce<number>((sum, n) => sum + Number(n), 0),
  });
}
