// node:crypto is loaded at run time, because a static import would break browser bundles of this package.

/** Hashes have equal lengths, so they can be compared in constant time. */
export function hashToken(token: string): Uint8Array {
  return process.getBuiltinModule('node:crypto').createHash('sha256').update(token).digest();
}

/** Returns the last entry with the hash of `token`. Compares with every entry, each in constant time. */
export function findToken<Entry extends { readonly hash: Uint8Array }>(
  entries: readonly Entry[],
  token: string,
): Entry | undefined {
  const { timingSafeEqual } = process.getBuiltinModule('node:crypto');
  const hash = hashToken(token);
  let found: Entry | undefined;
  for (const entry of entries) if (timingSafeEqual(entry.hash, hash)) found = entry;
  return found;
}
