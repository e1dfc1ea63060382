import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The file from which workers read their password, like a secret that an orchestrator mounts. */
export class PasswordFile {
  readonly path: string;
  readonly #folder: string;

  constructor(password: string) {
    this.#folder = mkdtempSync(join(tmpdir(), "dlock-password-"));
    this.path = join(this.#folder, "password");
    this.write(password);
  }

  /** Replaces the file atomically, so that a reader sees either the old password or the new one. */
  write(password: string): void {
    const next = `${this.path}.next`;
    writeFileSync(next, password);
    renameSync(next, this.path);
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true });
  }
}
