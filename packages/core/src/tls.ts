export { HostLookups, isResolvedByPlatform, lookUpAhead } from "./adapter-kit/client/host-lookups.js";
export { checkPem } from "./adapter-kit/client/pem.js";
export { askInClear, leadingText, probe, speaksTls } from "./adapter-kit/client/probe.js";
export { tlsAdvice, type TlsFailure, tlsFailure } from "./adapter-kit/client/tls-failure.js";
export { tlsOptionsFor, withSafeIdentityCheck } from "./adapter-kit/client/tls-identity.js";
export {
  checkTls,
  currentTls,
  requestedTls,
  type Tls,
  tlsFields,
  withSecureContext,
} from "./adapter-kit/client/tls-options.js";
