import type { KvClient, KvValue } from '@raft/kv';
import type { CommonOptions } from '../flags/options.js';
import type { Request } from '../flags/request.js';
import { exitCodes, NotDoneError } from '../output/exit-codes.js';
import { itemJson, jsonOf, rawOf, shown } from '../output/print.js';
import { result } from '../output/result.js';
import type { Result } from '../output/result.js';
import { itemOf } from './item.js';
import { readValue } from './value.js';

type RequestOf<Command> = Extract<Request, { command: Command }>;

export async function get({ key, level }: RequestOf<'get'>, client: KvClient, options: CommonOptions): Promise<Result> {
  // Only `get` rejects an empty key.
  const needsTtl = options.output === 'json' && key.length > 0;
  const found = await (needsTtl ? itemOf(key, client, level) : client.get(key, { level }));
  if (found === undefined) return absent(key, options);
  if (options.output === 'raw') return { output: found.value, exitCode: exitCodes.done };
  const json = { found: true, ...itemJson({ key, ...found }, options.encoding) };
  return result(options, rawOf(found.value, options.encoding), json);
}

export async function set(request: RequestOf<'set'>, client: KvClient, options: CommonOptions): Promise<Result> {
  const { key, ttlMs, condition } = request;
  const value = await readValue(request.value);
  if (condition === undefined) return done((await client.set(key, value, { ttlMs })).revision, options);
  const outcome = await client.set(key, value, { ttlMs, ...condition });
  return outcome.succeeded ? done(outcome.revision, options) : unmet('not set', key, outcome.current, options);
}

export async function remove(request: RequestOf<'delete'>, client: KvClient, options: CommonOptions): Promise<Result> {
  if ('prefix' in request) {
    const { deleted, revision } = await client.deletePrefix(request.prefix);
    return result(options, `deleted ${deleted} ${deleted === 1 ? 'key' : 'keys'}\n`, { done: true, deleted, revision });
  }
  const { key, ifRevision } = request;
  if (ifRevision === undefined) {
    const { existed, revision } = await client.delete(key);
    return existed ? done(revision, options) : absent(key, options);
  }
  // Unlike a conditional delete, a transaction can also return the value that was there instead.
  const { succeeded, revision, results } = await client.transaction({
    compare: [{ key, revision: ifRevision }],
    success: [{ delete: key }],
    failure: [{ get: key }],
  });
  if (succeeded) return done(revision, options);
  const current = results[0]?.type === 'get' ? results[0].found : undefined;
  return current === undefined ? absent(key, options) : unmet('not deleted', key, current, options);
}

export async function compareAndSet(
  { key, expected, value }: RequestOf<'cas'>,
  client: KvClient,
  options: CommonOptions,
): Promise<Result> {
  const outcome = await client.compareAndSet(key, expected, await readValue(value));
  return outcome.swapped ? done(outcome.revision, options) : unmet('not set', key, outcome.current, options);
}

export async function increment(
  { key, by, ttlMs }: RequestOf<'increment'>,
  client: KvClient,
  options: CommonOptions,
): Promise<Result> {
  const counter = await client.increment(key, by, { ttlMs });
  return result(options, `${counter.value}\n`, { done: true, ...counter });
}

export async function ttl({ key }: RequestOf<'ttl'>, client: KvClient, options: CommonOptions): Promise<Result> {
  const leftMs = await client.ttl(key);
  if (leftMs === undefined) return absent(key, options);
  const remainingMs = leftMs === Infinity ? null : leftMs;
  return result(options, `${remainingMs ?? 'none'}\n`, {
    found: true,
    ...jsonOf({ key }, options.encoding),
    remainingMs,
  });
}

export async function expire(
  { key, ttlMs }: RequestOf<'expire'>,
  client: KvClient,
  options: CommonOptions,
): Promise<Result> {
  const { existed, revision } = await client.expire(key, ttlMs);
  return existed ? done(revision, options) : absent(key, options);
}

function done(revision: number, options: CommonOptions): Result {
  return result(options, 'ok\n', { done: true, revision });
}

/** Reports a missing key: as a normal result with JSON output, otherwise on stderr with stdout left empty. */
function absent(key: Uint8Array, options: CommonOptions): Result {
  if (options.output !== 'json') {
    throw new NotDoneError(`key ${shown(key, options.encoding)} not found`, exitCodes.keyNotFound);
  }
  return result(options, '', { found: false, ...jsonOf({ key }, options.encoding) }, exitCodes.keyNotFound);
}

/** Reports a condition that did not hold, together with the current state of the key. */
function unmet(what: string, key: Uint8Array, current: KvValue | undefined, options: CommonOptions): Result {
  const { encoding } = options;
  if (options.output === 'text') {
    const now = current ? `${shown(current.value, encoding)} (revision ${current.revision})` : 'absent';
    throw new NotDoneError(`${what}: the key is ${now}`, exitCodes.failed);
  }
  const item = current ? itemJson({ key, ...current }, encoding) : { ...jsonOf({ key }, encoding), revision: null };
  return result(options, '', { done: false, ...item }, exitCodes.failed);
}
