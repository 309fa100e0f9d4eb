import { InvalidArgumentError } from '@raft/core';
import { checkInteger, checkOptions, checkType, MAX_TIMER_MS, wrongType } from '@raft/core/internal';
import type { KvClient, KvItem } from '@raft/kv';
import { type Call, callUnlessDown } from './outage.js';

/**
 * The `kv` of a cluster, or a `KvClient`. Pass the client itself: with a wrapper around it, a store cannot detect an
 * outage, and each call waits for the client's timeout.
 */
export type AdapterKv = Pick<
  KvClient,
  'delete' | 'deletePrefix' | 'get' | 'increment' | 'json' | 'list' | 'set' | 'transaction' | 'ttl'
>;

export interface AdapterOptions {
  /** The prefix of the store's keys, which nothing else may use. Default: `session/` or `keyv/`. */
  readonly prefix?: string | undefined;
  /**
   * A fixed timeout for each call to the cluster. By default, a call waits up to 30 seconds through load and elections,
   * and fails quickly once the cluster has had no leader, or has been stalled, for 5 seconds. That threshold is fixed,
   * so if you have raised the election timeout to several seconds, set this option to more than an election takes. Do
   * not set a short timeout: a burst of requests would then fail calls although the cluster is healthy.
   */
  readonly timeoutMs?: number | undefined;
}

interface Adapter {
  readonly name: string;
  readonly defaultPrefix?: string;
  readonly extraOptions?: readonly string[];
}

/** Validates an adapter's arguments, so that a mistake fails at startup instead of in a request. */
export function resolveOptions(
  kv: AdapterKv,
  options: AdapterOptions,
  adapter: Adapter,
): { prefix: string; call: Call } {
  if (typeof (kv as Partial<AdapterKv> | undefined)?.transaction !== 'function')
    throw wrongType('kv', 'cluster.kv or a KvClient', kv);
  checkOptions(adapter.name, options, ['prefix', 'timeoutMs', ...(adapter.extraOptions ?? [])]);
  const { prefix = adapter.defaultPrefix, timeoutMs } = options;
  if (prefix === undefined)
    throw new InvalidArgumentError(`${adapter.name} requires a prefix that no other store uses, such as "rate/login/"`);
  checkType('prefix', prefix, 'string');
  if (prefix === '') throw new InvalidArgumentError('invalid prefix: must not be empty');
  if (!prefix.isWellFormed()) throw new InvalidArgumentError('invalid prefix: must not contain a lone surrogate');
  if (timeoutMs === undefined) return { prefix, call: callUnlessDown(kv) };
  const limits = { timeoutMs: checkInteger('timeoutMs', timeoutMs, 1, MAX_TIMER_MS) };
  return { prefix, call: (send) => send(limits) };
}

const pageSize = 128;

/** Lists keys with one call per page, so that a slow consumer does not count as a waiting call. */
export async function* listItems(kv: AdapterKv, prefix: string, call: Call): AsyncGenerator<KvItem, void> {
  let after: Uint8Array | undefined;
  do {
    const page: KvItem[] = await call((limits) =>
      Array.fromAsync(kv.list(prefix, { ...limits, after, limit: pageSize })),
    );
    yield* page;
    after = page[pageSize - 1]?.key;
  } while (after !== undefined);
}
