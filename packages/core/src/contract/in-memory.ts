import { sharedByCopies } from "../copies/shared.js";

/** The providers without a server. Only this process can be the reason if one of them replies late. */
export const inMemoryProviders: WeakSet<object> = sharedByCopies("inMemoryProviders", new WeakSet<object>());
