import type { MembershipChange } from '../api.js';

/** Returns the reason if a change is malformed. Remote and untyped callers can pass any value. */
export function validateChange(change: MembershipChange): string | undefined {
  for (const key of ['add', 'remove', 'learners'] as const) {
    const ids: unknown = change[key] ?? [];
    if (!Array.isArray(ids) || !ids.every((id) => typeof id === 'string')) return `${key} must be a list of node ids`;
  }
  const addresses: unknown = change.addresses ?? {};
  const isRecord = typeof addresses === 'object' && addresses !== null && !Array.isArray(addresses);
  const isValid = isRecord && Object.values(addresses).every((address) => typeof address === 'string');
  return isValid ? undefined : 'addresses must be an object that maps node ids to addresses';
}
