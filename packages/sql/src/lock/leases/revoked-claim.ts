const revokedPrefix = "revoked/";

/**
 * Returns the id under which a revoked claim is stored. Renewals no longer match the row, not even those of older
 * releases.
 */
export function revokedId(id: string): string {
  return revokedPrefix + id;
}

export function isRevokedId(id: string): boolean {
  return id.startsWith(revokedPrefix);
}
