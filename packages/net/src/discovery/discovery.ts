import { isIP } from 'node:net';
import { TransportError } from '@raft/core';
import type { Address } from '@raft/core';
import { bindContext, onAbort, realTime } from '@raft/core/internal';
import { formatAddress, parseAddress } from '../link/address.js';
import type { HostPort } from '../link/address.js';
import { findRecords } from './records.js';
import { maxDiscovered, parseDiscover, parseEntries } from './source.js';
import type { Discover } from './source.js';

export interface DiscoveryOptions {
  /** This instance's listen address, which decides between IPv4 and IPv6 for a name that has both. */
  readonly listen?: Address | undefined;
  /** Cancels the lookups in progress, so that they do not keep the process alive. */
  readonly signal?: AbortSignal | undefined;
  /** The limit for the application's function, and then again for DNS. Default 5000. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Returns a function that looks up the current addresses, sorted and without duplicates. It rejects if the source fails
 * or none of its hosts resolves. Throws `InvalidArgumentError` for an invalid source.
 */
export function createDiscovery(source: Discover, options: DiscoveryOptions = {}): () => Promise<Address[]> {
  const fixed = parseDiscover(source);
  const family = options.listen !== undefined && isSpecificIPv6(parseAddress(options.listen).host) ? 6 : 4;

  const expand = async ({ host, port }: HostPort, signal: AbortSignal): Promise<Address[]> => {
    if (isIP(host) !== 0) return [formatAddress({ host, port })];
    const records = await untilAborted(findRecords(host, signal), signal, `cannot resolve ${host}`);
    const preferred = records.filter((record) => record.family === family);
    // A dual-stack name lists every instance twice. An instance that listens on one family would look dead on the
    // other, and its silence would keep a new cluster from forming.
    const used = preferred.length * 2 === records.length ? preferred : records;
    return used.map(({ address }) => formatAddress({ host: address, port }));
  };

  const list = bindContext(async (signal: AbortSignal): Promise<readonly HostPort[]> => {
    if (typeof source !== 'function') return fixed;
    const result = await untilAborted(Promise.resolve(source({ signal })), signal, 'the discover function failed');
    return parseEntries('result of discover', result);
  });

  return async () => {
    const entries = await limited(options, list);
    const results = await limited(options, (signal) => Promise.allSettled(entries.map((each) => expand(each, signal))));
    if (entries.length > 0 && results.every((result) => result.status === 'rejected' || result.value.length === 0)) {
      const notFound = `cannot resolve ${entries.map(({ host }) => host).join(', ')}: host not found`;
      throw (
        results.find((each) => each.status === 'rejected')?.reason ?? new TransportError('RAFT_TRANSPORT', notFound)
      );
    }
    // A name whose lookup failed stays in the list, because it may hide a cluster. A name that does not exist hides none.
    const found = new Set(
      results.flatMap((result, index) =>
        result.status === 'fulfilled' ? result.value : formatAddress(entries[index]!),
      ),
    );
    if (found.size <= maxDiscovered) return [...found].toSorted();
    throw new TransportError(
      'RAFT_TRANSPORT',
      `discovered too many addresses (${found.size}; the limit is ${maxDiscovered})`,
    );
  };
}

function isSpecificIPv6(host: string): boolean {
  return isIP(host) === 6 && /[1-9a-f]/i.test(host);
}

/** Runs `task` with a signal that aborts at the timeout, or when discovery is canceled. */
async function limited<Result>(
  { signal, timeoutMs = 5000 }: DiscoveryOptions,
  task: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  if (signal?.aborted === true) throw new TransportError('RAFT_TRANSPORT', 'discovery was canceled');
  const limit = new AbortController();
  const timer = realTime.setTimeout(() => limit.abort(new Error(`no response within ${timeoutMs} ms`)), timeoutMs);
  const unwatch = signal && onAbort(signal, () => limit.abort(new Error('discovery was canceled')));
  try {
    return await task(limit.signal);
  } finally {
    timer.cancel();
    unwatch?.();
  }
}

/** Stops waiting for `work` when `signal` aborts. Errors begin with `what`. */
function untilAborted<Result>(work: Promise<Result>, signal: AbortSignal, what: string): Promise<Result> {
  return new Promise((resolve, reject) => {
    const fail = (cause: unknown): void => {
      const reason = cause instanceof Error ? cause.message : String(cause);
      reject(new TransportError('RAFT_TRANSPORT', `${what}: ${reason}`, { cause }));
    };
    onAbort(signal, () => fail(signal.reason));
    work.then(resolve, fail);
  });
}
