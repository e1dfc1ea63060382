import { loopback } from "../../network/free-port.js";
import type { ZooKeeperConfig } from "./zookeeper-server.js";

/** The arguments for `startZooKeeper(sasl.config, sasl)`. The server allows anonymous clients unless the configuration adds a rule. */
interface SaslSetup {
  readonly config: ZooKeeperConfig;
  readonly files: Readonly<Record<string, string>>;
}

const config: ZooKeeperConfig = {
  "-Djava.security.auth.login.config": "./jaas.conf",
  "-Dzookeeper.authProvider.sasl": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider",
};

/** Configures a server for SASL DIGEST-MD5. `passwords` maps user names to passwords. */
export function zookeeperSasl(passwords: Readonly<Record<string, string>>): SaslSetup {
  const users = Object.entries(passwords).map(([user, password]) => `user_${user}=${JSON.stringify(password)}`);
  const module = `org.apache.zookeeper.server.auth.DigestLoginModule required ${users.join(" ")}`;
  // From 3.9.6 on, ZooKeeper refuses DIGEST-MD5 in FIPS mode, which is its default.
  return { config: { ...config, "-Dzookeeper.fips-mode": "false" }, files: { "jaas.conf": `Server { ${module}; };` } };
}

/**
 * Configures a server for Kerberos. The server is only an acceptor, so it starts without a KDC or keytab, but no client
 * can log in.
 */
export function zookeeperKerberos(): SaslSetup {
  const options = `isInitiator=false useKeyTab=true storeKey=true keyTab="./none.keytab" principal="zookeeper/localhost@DLOCK.TEST"`;
  return {
    config: { ...config, "-Djava.security.krb5.realm": "DLOCK.TEST", "-Djava.security.krb5.kdc": loopback },
    files: { "jaas.conf": `Server { com.sun.security.auth.module.Krb5LoginModule required ${options}; };` },
  };
}
