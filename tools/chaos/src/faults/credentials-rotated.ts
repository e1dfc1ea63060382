import type { Fault } from "./fault.js";
import type { PasswordFile } from "./password-file.js";

interface Login {
  readonly file: PasswordFile;
  /** The password that is valid after every start of the server. */
  readonly password: string;
  /** Makes the server accept this password and no other. */
  readonly change: (password: string) => Promise<unknown>;
  /** Ends the connections of the workers. Resolves with their number. */
  readonly cut: () => Promise<number>;
}

/** Changes the workers' password and ends their connections, so that they must log in again. Healing restores the old password in the same way. */
export function credentialsRotated({ file, password, change, cut }: Login): Fault {
  const rotate = async (to: string): Promise<number> => {
    await change(to);
    file.write(to);
    return cut();
  };
  return {
    name: "credentials-rotated",
    async strike() {
      await rotate(`${password} of now`);
      // The connections that exist then were made with the new password.
      return async () => (await rotate(password)) > 0;
    },
  };
}
