export { HostLookups, isResolvedByPlatform, lookUpAhead } from "./connection/host-lookups.js";
export { checkPem } from "./connection/pem.js";
export { askInClear, leadingText, probe, speaksTls } from "./connection/probe.js";
export { type TlsFailure, tlsFailure } from "./connection/tls-failure.js";
export { tlsOptionsFor, withSafeIdentityCheck } from "./connection/tls-identity.js";
export {
  checkTls,
  currentTls,
  requestedTls,
  type Tls,
  tlsFields,
  withSecureContext,
} from "./connection/tls-options.js";
