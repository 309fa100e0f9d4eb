import { InvalidArgumentError } from '@raft/core';
import { checkInteger, checkOptions, checkType, MAX_TIMER_MS, wrongType } from '@raft/core/internal';
import type { KvClient } from '@raft/kv';

/** The `kv` of a cluster, or a `KvClient`. */
export type AdapterKv = Pick<
  KvClient,
  'delete' | 'deletePrefix' | 'get' | 'increment' | 'json' | 'list' | 'set' | 'transaction' | 'ttl'
>;

export interface AdapterOptions {
  /** The prefix of the store's keys, which nothing else may use. Default: `session/`, `rate/` or `keyv/`. */
  readonly prefix?: string | undefined;
  /** The timeout of each call to the cluster. It is short because a request is waiting. Default: 400. */
  readonly timeoutMs?: number | undefined;
}

interface Adapter {
  readonly name: string;
  readonly defaultPrefix: string;
  readonly extraOptions?: readonly string[];
}

/** Validates an adapter's arguments, so that a mistake fails at startup instead of in a request. */
export function resolveOptions(
  kv: AdapterKv,
  options: AdapterOptions,
  adapter: Adapter,
): { prefix: string; timeoutMs: number } {
  if (typeof (kv as Partial<AdapterKv> | undefined)?.transaction !== 'function')
    throw wrongType('kv', 'cluster.kv or a KvClient', kv);
  checkOptions(adapter.name, options, ['prefix', 'timeoutMs', ...(adapter.extraOptions ?? [])]);
  const { prefix = adapter.defaultPrefix, timeoutMs = 400 } = options;
  checkType('prefix', prefix, 'string');
  if (prefix === '') throw new InvalidArgumentError('invalid prefix: must not be empty');
  return { prefix, timeoutMs: checkInteger('timeoutMs', timeoutMs, 1, MAX_TIMER_MS) };
}
