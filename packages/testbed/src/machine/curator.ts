import type { InstallableSoftware } from "./ensure-installed.js";

const jars = [
  "curator-recipes",
  "curator-framework",
  "curator-client",
  "zookeeper",
  "zookeeper-jute",
  "guava",
  "slf4j-api",
  "slf4j-nop",
].map((name) => `/usr/share/java/${name}.jar`);

/** Apache Curator and a JDK, from Debian's packages. Pass `classPath` to `java`. */
export const curator: InstallableSoftware & { readonly classPath: string } = {
  name: "Apache Curator",
  files: [...jars, "/usr/bin/javac"],
  apt: ["libcurator-recipes-java", "libcurator-framework-java", "libcurator-client-java", "default-jdk-headless"],
  classPath: jars.join(":"),
};
