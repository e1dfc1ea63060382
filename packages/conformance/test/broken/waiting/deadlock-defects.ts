import { withProvider } from "../../model/with-provider.js";
import type { Defect } from "../defect.js";

export const deadlockDefects: Readonly<Record<string, Defect>> = {
  "omits the holders of dlock's own notes": {
    harness: () =>
      withProvider((provider) => ({
        ...provider,
        async inspect(key, options) {
          const status = await provider.inspect!(key, options);
          return key.endsWith("#dlock:waits") ? { ...status, holders: [] } : status;
        },
      })),
    breaks: "deadlocks/cycle",
  },
};
