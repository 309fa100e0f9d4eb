// An unknown option usually causes only a warning. These functions recognize the ones that ask for a different
// operation, such as those of Redis and etcd clients, so that the call fails instead of doing something else.
import { countTypos, fromDecimal, type IsUnsafe } from '@raft/core/internal';

const conditionWords = new Set(
  'if unless when only nx xx cas compare condition expect expected prev previous absent exist exists overwrite revision rev etag lock fence fencing'.split(
    ' ',
  ),
);
const lifetimeWords = new Set(
  'ttl ttlms keepttl ex px exat pxat exp expire expires expiry expiration lease leaseid lifetime ephemeral timetolive seconds validuntil'.split(
    ' ',
  ),
);
const selections =
  /^((from|start|at|min)?(revision|rev|index)|from|since|start(after|key)?|(range)?end(key)?|before|[gl]te?|reverse|offset|skip|cursor|prefix|filter)$/;

/** For a call that stores a value. */
export function changesSet(name: string, value: unknown, options: object): boolean {
  return isCondition(name, value, options) || isLifetime(name, value, options);
}

export function changesDelete(name: string, value: unknown, options: object): boolean {
  const isRange = /^(prefix|recursive|recurse|(range)?end)$/.test(flatten(name)) && Boolean(value);
  return isRange || name === 'value' || isCondition(name, value, options);
}

/** For a get, a listing or a watch. */
export function changesRead(name: string, value: unknown): boolean {
  if (!value) return false;
  const flat = flatten(name);
  return selections.test(flat) || ['after', 'limit', 'from'].some((known) => name !== known && isTypo(flat, known));
}

/** Like {@link changesRead}, but the options may repeat the prefix, as in `list(query.prefix, query)`. */
export function changesReadOf(prefix: unknown): IsUnsafe {
  return (name, value) => !(name === 'prefix' && value === prefix) && changesRead(name, value);
}

function isCondition(name: string, value: unknown, options: object): boolean {
  const flat = flatten(name);
  // Some values of these options ask for an unconditional write.
  if (/^(overwrite|replace|upsert)$/.test(flat)) return value !== true;
  if (/^(nx|xx|ifabsent|ifnotexists|create|onconflict)$/.test(flat)) return Boolean(value);
  if (flat === 'mode') return typeof value === 'string' && /^[nx]x$/i.test(value);
  // A job's context has a fencing token, and may be passed for its signal.
  if (flat === 'token') return typeof fromDecimal(value) === 'number' && !('isHeld' in options);
  if (flat === 'version' || isTypo(flat, 'ifabsent') || isTypo(flat, 'ifrevision') || isTypo(flat, 'revision'))
    return true;
  return wordsOf(name).some((word) => conditionWords.has(word));
}

function isLifetime(name: string, value: unknown, options: object): boolean {
  // No lifetime is what the call provides.
  if (value === null || value === false || value === 0) return false;
  // The options are a lease, whose `ttlMs` would expire the key although the lease is renewed.
  if (name === 'id') return typeof value === 'number' && 'ttlMs' in options;
  const flat = flatten(name);
  if (/^(maxage|ttl)/.test(flat) || lifetimeWords.has(flat) || isTypo(flat, 'ttlms') || isTypo(flat, 'lease'))
    return true;
  return wordsOf(name).some((word) => lifetimeWords.has(word));
}

function wordsOf(name: string): string[] {
  return name
    .replaceAll(/([a-z])([A-Z])/g, '$1_$2')
    .toLowerCase()
    .split(/[_-]/);
}

function flatten(name: string): string {
  return name.toLowerCase().replaceAll(/[_-]/g, '');
}

function isTypo(typed: string, name: string): boolean {
  return countTypos(typed, name, 1) <= 1;
}
