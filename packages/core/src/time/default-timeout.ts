/** The default timeout for a request to a backend, in milliseconds. */
export const defaultBackendTimeout = 10_000;
