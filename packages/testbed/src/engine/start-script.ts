/** Returns a shell script that runs `setup` once per working directory and then execs `$SERVER` with its arguments. */
export const startScript = (setup: string): string =>
  `set -e\nif [ ! -e .initialized ]; then\n${setup}\ntouch .initialized\nfi\nexec "$SERVER" "$@"`;
