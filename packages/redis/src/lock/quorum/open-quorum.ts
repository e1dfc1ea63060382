import type { Finding } from "@dlock/core";
import { checkFields, messageOf } from "@dlock/core/adapter";
import { quorum } from "@dlock/core/combinators";
import { namedFindings } from "../../client/server-findings.js";
import { openProvider } from "../open-provider.js";
import type { NamedSource } from "../../config/server-url.js";
import { quorumFields, type RedisQuorumOptions, type RedisQuorumProvider } from "./quorum-options.js";

/**
 * Returns a provider whose locks are held by a majority of the servers.
 *
 * This function has a file of its own because its types are those of the driver: no declaration that users see may need them.
 */
export function openQuorum(servers: readonly NamedSource[], options: RedisQuorumOptions): RedisQuorumProvider {
  checkFields("options", options, [...quorumFields, "emit"]);
  const { memberTimeout, emit = () => {}, ...memberOptions } = options;
  const providers = servers.map(({ name, source }) => {
    const emitNamed: typeof emit = ({ message, ...notice }) => emit({ ...notice, message: `${name}: ${message}` });
    // No claim waits in the queue of a member.
    return openProvider(source, { ...memberOptions, order: "none", emit: emitNamed });
  });
  return {
    driver: servers[0]?.source.driver ?? "ioredis",
    ...quorum(providers, { names: servers.map(({ name }) => name), memberTimeout }),
    async diagnose() {
      // Locks work without a minority.
      const down = (error: unknown): Finding[] => [{ check: "reachable", level: "warn", message: messageOf(error) }];
      const findings = await Promise.all(providers.map((provider) => provider.diagnose().catch(down)));
      return servers.flatMap(({ name }, index) => namedFindings(name, findings[index] ?? []));
    },
    close: async () => void (await Promise.all(providers.map((provider) => provider.close()))),
  };
}
