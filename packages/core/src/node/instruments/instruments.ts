import type { Clock } from '../../clock.js';
import type { Logger } from '../../logger.js';
import type { RaftNode } from '../api.js';
import { OverloadReport } from '../../overload/overload-report.js';
import { mixedVersions, packageVersion } from '../../util/package-version.js';
import type { Connector } from '../../transport.js';
import type { CallCost } from './call-costs.js';
import { Observer } from './observer.js';
import { SentMessages } from './sent-messages.js';
import type { SentCount } from './sent-messages.js';
import { ProposalLatency } from './proposal-latency.js';

/** A registered symbol, so that tools also work with a node from another copy of this package at the same version. */
const INSTRUMENTS = Symbol.for('raft.instruments');

export interface InstrumentsHost {
  readonly node: Pick<RaftNode<never, unknown, never, unknown>, 'status' | 'on'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Unlike the node's status, this is false before and during startup. */
  hasStopped(): boolean;
  /** See `Transport.connector`. */
  connector(): Connector | undefined;
}

/** A Prometheus metric that a state machine provides. */
export type MachineMetric = { readonly name: string; readonly help: string } & (
  | { readonly type: 'gauge' | 'counter'; read(): number }
  | { readonly type: 'histogram'; read(): HistogramCounts }
  /** A gauge that is 1 for each set of labels. The labels contain names, so it is reported only with `showNames`. */
  | { readonly type: 'names'; read(): readonly Readonly<Record<string, string>>[] }
);

export interface HistogramCounts {
  /** Cumulative counts in ascending order. The last bound is Infinity. */
  readonly buckets: readonly (readonly [upperBound: number, count: number])[];
  readonly sum: number;
}

/**
 * Exposes measurements to `@raft/monitor` and `@raft/service` that a node's status and events do not provide. Every
 * node has instruments, so users need no setup. Most measurements begin only when a tool asks for them.
 */
export class Instruments {
  readonly packageVersion: string = packageVersion;
  readonly host: InstrumentsHost;
  /** The node uses its storage and its transport through this observer. */
  readonly observer: Observer;
  readonly overload: OverloadReport;
  /** How many commands and queries have thrown an error that suggests a bug. */
  bugCount: () => number = () => 0;
  /** The totals of each command and query of a definition. */
  callCosts: () => readonly CallCost[] = () => [];
  /** A state machine sets these when it is attached. */
  machineMetrics: readonly MachineMetric[] = [];
  /** Describes the key-value store for the dashboard, as JSON without values. Set when the store is attached. */
  machineOverview: ((showNames: boolean) => object) | undefined;
  readonly #proposalListeners: ((result: Promise<unknown>) => void)[] = [];
  #proposalLatency: ProposalLatency | undefined;
  #sentMessages: SentMessages | undefined;

  constructor(host: InstrumentsHost) {
    this.host = host;
    this.observer = new Observer(host);
    this.overload = new OverloadReport(host.clock, host.logger);
    Object.defineProperty(host.node, INSTRUMENTS, { value: this });
  }

  /** Calls `listener` with the result promise of each later proposal on this node. The listener must not throw. */
  onProposal(listener: (result: Promise<unknown>) => void): void {
    this.#proposalListeners.push(listener);
  }

  /** Called by the node once for each call that proposes commands. */
  proposed(result: Promise<unknown>): void {
    for (const listener of this.#proposalListeners) listener(result);
  }

  /** See {@link ProposalLatency.p99}. */
  writeP99Ms(): number {
    if (this.#proposalLatency === undefined) {
      const latency = new ProposalLatency(this.host.clock);
      this.onProposal((result) => latency.proposed(result));
      this.#proposalLatency = latency;
    }
    return this.#proposalLatency.p99();
  }

  /** See {@link SentMessages}. */
  sent(): SentCount[] {
    const { clock, node } = this.host;
    this.#sentMessages ??= new SentMessages(clock, (sent) => this.observer.watch(node, { sent }));
    return this.#sentMessages.counts();
  }
}

/**
 * Returns undefined for an object that `createNode` did not create, such as a wrapper or a test double. Throws
 * {@link InvalidArgumentError} for a node from another version of this package.
 */
export function instrumentsOf(node: object): Instruments | undefined {
  const instruments = (node as { readonly [INSTRUMENTS]?: Instruments })[INSTRUMENTS];
  if (instruments === undefined || instruments.packageVersion === packageVersion) return instruments;
  throw mixedVersions(
    `cannot use a node from @raft/core ${instruments.packageVersion} with packages of version ${packageVersion}`,
  );
}
