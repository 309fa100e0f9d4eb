import { setTimeout as sleep } from 'node:timers/promises';
import { ChannelError, RaftError } from '@raft/core';
import type { Address, Channel, ConnectOptions, Connector } from '@raft/core';
import { suggestsOtherTransport, otherTransport, shortReason, probeServer } from './transports.js';
import { probeTls } from './probe-tls.js';
import type { Cluster } from './transports.js';

/** The client reads `isConnected` to leave a server that does not complete its handshake. */
type HandshakeChannel = Channel & { readonly isConnected?: boolean | undefined };

/** Milliseconds to wait for checks that are in progress at the deadline. */
const graceMs = 500;

/** Milliseconds for which a server that has responded before must be silent to count as unreachable. */
const minSilenceMs = 1000;

/** The failure reason for a server that was reached but did not respond before the deadline. */
const tooSlow = 'connected, but did not respond in time';

/**
 * Text fallback, used only to choose advice: channel errors have no codes for rejected handshakes or TLS failures.
 */
const remedies: readonly (readonly [RegExp, string])[] = [
  [/clients are connected, more/, 'close other clients, or start the servers with a higher --max-clients'],
  [
    /it is not using TLS|before secure TLS connection/,
    'the servers do not use TLS: check that --peers is correct, or enable TLS on them',
  ],
  [/requires a client certificate/, 'the servers use mutual TLS: add --tls-cert and --tls-key'],
  [/not signed by a trusted CA/, 'their certificates are signed by a different CA: pass that CA as --tls-ca'],
  [
    /in the cert's (list|altnames)|altnames/,
    'their certificates are not valid for these hosts: connect with a name that the certificates list',
  ],
];

/** Returns specific advice if all servers failed for the same kind of reason, otherwise general advice. */
function advise(reasons: readonly string[]): string {
  if (reasons.every((reason) => reason === tooSlow)) {
    return 'the servers may be busy or the network slow: increase --timeout';
  }
  const remedy = remedies.find(([pattern]) => reasons.every((reason) => pattern.test(reason)));
  return remedy?.[1] ?? 'check that the servers are running and that --peers and --transport are correct';
}

/** Whether a call timed out while a large request or response was still being transferred. */
export function wasStillMoving(error: unknown): boolean {
  if (error instanceof ChannelError) return error.failure === 'stillMoving';
  return error instanceof RaftError && wasStillMoving(error.cause);
}

function adviseToSpeak(spoken: string): string {
  return spoken === 'TLS' ? 'add --tls-ca, or --tls for a public CA' : `add --transport ${spoken}`;
}

/**
 * A connector that records how the last attempt at each server ended, so that the error of a failed call can list them.
 */
export class Attempts implements Connector {
  readonly #cluster: Cluster;
  readonly #connector: Connector;
  /** The last error of each failed server, including the server's reason if it sent one. */
  readonly #failures = new Map<Address, string>();
  readonly #responded = new Set<Address>();
  /** The protocol detected on each mismatched server; undefined while detection is in progress. */
  readonly #speaks = new Map<Address, string | undefined>();
  readonly #checks: Promise<void>[] = [];
  readonly #allSpeakOther = Promise.withResolvers<never>();
  /** Rejects once all servers are known to speak the other transport, or TLS. Never resolves. */
  readonly allSpeakOther: Promise<never> = this.#allSpeakOther.promise;

  constructor(cluster: Cluster, connector: Connector) {
    this.#cluster = cluster;
    this.#connector = connector;
    this.allSpeakOther.catch(() => {});
  }

  connect(address: Address, options?: ConnectOptions): HandshakeChannel {
    const channel: HandshakeChannel = this.#connector.connect(address, options);
    const responded = (): unknown => this.#responded.add(address);
    return {
      get closed() {
        return channel.closed;
      },
      get isConnected() {
        return channel.isConnected;
      },
      request: (payload, options) => {
        const response = channel.request(payload, options);
        response.then(responded, (error: unknown) => this.#failed(address, error, options?.timeoutMs));
        return response;
      },
      close: () => channel.close(),
    };
  }

  /** The servers whose last attempt succeeded. */
  get responded(): ReadonlySet<Address> {
    return this.#responded;
  }

  /** Whether at least one server was tried and the last attempt on every server failed. */
  get hasOnlyFailed(): boolean {
    return this.#failures.size > 0 && this.#responded.size === 0;
  }

  /** Resolves when it is known which of the servers that failed so far speak the other transport. */
  async checked(): Promise<void> {
    await Promise.all(this.#checks);
  }

  /** Returns `reason`, the call's own failure reason, with the outcome of the attempts on each server. */
  async explain(reason: string): Promise<string> {
    await Promise.race([this.checked(), sleep(graceMs, undefined, { ref: false })]);
    const { transport } = this.#cluster;
    const failures = [...this.#failures].filter(([address]) => !this.#responded.has(address));
    if (failures.length === 0) return reason;
    const each = failures.map(([address, why]) => {
      const spoken = this.#speaks.get(address);
      return `${address} ${spoken === undefined ? `(${why})` : `uses ${spoken}`}`;
    });
    if (this.#responded.size > 0) return `${reason}; unreachable over ${transport}: ${each.join(', ')}`;
    // A running server is more informative than servers that are down.
    const spoken = failures.map(([address]) => this.#speaks.get(address)).find((one) => one !== undefined);
    const advice = spoken === undefined ? advise(failures.map(([, why]) => why)) : adviseToSpeak(spoken);
    return `no server is reachable over ${transport}: ${each.join(', ')}; ${advice}`;
  }

  #failed(address: Address, error: unknown, timeoutMs: number = Infinity): void {
    const isLate = error instanceof ChannelError && error.code === 'RAFT_TIMEOUT' && error.delivered === 'maybe';
    // The last attempts of a call are short, and must not hide the reason that the server gave for an earlier one.
    if (isLate && timeoutMs < minSilenceMs && this.#responded.has(address)) return;
    const hadResponded = this.#responded.delete(address);
    this.#failures.set(address, isLate ? tooSlow : shortReason(error, address));
    const isForeign = suggestsOtherTransport(error);
    const isClosed = !hadResponded && error instanceof ChannelError && error.failure === 'closed';
    if (!(isForeign || isClosed) || this.#speaks.has(address)) return;
    this.#speaks.set(address, undefined);
    this.#checks.push(this.#check(address, isForeign));
  }

  /** Detects the protocol of a server. */
  async #check(address: Address, isForeign: boolean): Promise<void> {
    const { addresses, transport, tls } = this.#cluster;
    const other = otherTransport[transport];
    const speaksTls = tls === undefined && (await probeTls(address));
    if (speaksTls) this.#speaks.set(address, 'TLS');
    else if (isForeign && (await probeServer(address, { transport: other, tls })) === undefined) {
      this.#speaks.set(address, other);
    }
    const spoken = this.#speaks.get(address);
    if (spoken === undefined || !addresses.every((one) => this.#speaks.get(one) === spoken)) return;
    const what = `${addresses.join(', ')} ${addresses.length > 1 ? 'use' : 'uses'} ${spoken}`;
    const message = `${what}${speaksTls ? '' : `, not ${transport}`}: ${adviseToSpeak(spoken)}`;
    this.#allSpeakOther.reject(new RaftError('RAFT_CHANNEL_REFUSED', message));
  }
}
