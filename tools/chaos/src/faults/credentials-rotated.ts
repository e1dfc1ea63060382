import type { Fault } from "./fault.js";
import type { PasswordFile } from "./password-file.js";

interface Login {
  readonly file: PasswordFile;
  /** The original password, which is valid after every start of the server. */
  readonly password: string;
  /** Makes the server accept only this password. */
  readonly change: (password: string) => Promise<unknown>;
  /** Closes the workers' connections, and resolves with their number. */
  readonly cut: () => Promise<number>;
}

/**
 * Changes the workers' password and closes their connections, so that they must log in again. Healing rotates back to
 * the original password.
 */
export function credentialsRotated({ file, password, change, cut }: Login): Fault {
  const rotate = async (to: string): Promise<number> => {
    await change(to);
    file.write(to);
    return cut();
  };
  return {
    name: "credentials-rotated",
    async inject() {
      await rotate(`${password} rotated`);
      // The fault had an effect if there are connections to close, because they logged in with the new password.
      return async () => (await rotate(password)) > 0;
    },
  };
}
