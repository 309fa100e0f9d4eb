import assert from 'node:assert/strict';
import type { CallHandler, Channel, Connector } from '@raft/core';
import type { Suite, SuiteCase } from '../suite.js';
import { callCases } from './calls.js';
import { channelCases, clientCases } from './channels.js';
import { memoryCases } from './memory.js';
import { messageCases } from './messages.js';
import { peerCases } from './peers.js';
import { pressureCases } from './backpressure.js';
import { observed, until } from './world.js';
import type {
  TransportStage,
  TransportAbilities,
  TransportCase,
  TransportWorld,
  TransportWorldFactory,
} from './world.js';

export interface TransportSuiteOptions {
  /** Name of the transport in test reports. */
  readonly name: string;
  /** Creates a new test environment (a world) for each case. */
  readonly open: TransportWorldFactory;
  /** The optional features that the transport supports. Default: all. */
  readonly supports?: Partial<TransportAbilities>;
  /**
   * Timeout for each expected event, in milliseconds. It must exceed the time needed to connect and to detect an
   * unresponsive peer. Default: 10,000.
   */
  readonly patienceMs?: number;
}

const cases: readonly TransportCase[] = [
  ...messageCases,
  ...memoryCases,
  ...pressureCases,
  ...peerCases,
  ...callCases.map((each): TransportCase => ({ ...each, needs: 'clients' })),
];

/** Returns test cases that check a transport against the `Transport`, `Connector` and `Channel` contracts. */
export function transportSuite(options: TransportSuiteOptions): Suite {
  return { name: `${options.name}: transport suite`, cases: cases.map((each) => prepared(each, options)) };
}

export interface ChannelSuiteOptions extends Pick<TransportSuiteOptions, 'name' | 'patienceMs'> {
  /** Starts a server with this handler and opens a channel to it. The case closes the channel, then calls `dispose`. */
  readonly open: (onCall: CallHandler) => Promise<{ readonly channel: Channel; dispose?(): Promise<void> }>;
}

/** Returns test cases for a `Channel`, which needs no transport. Unlike {@link transportSuite}, it requires `onLateAnswer`. */
export function channelSuite({ name, open, patienceMs = 10_000 }: ChannelSuiteOptions): Suite {
  const cases = [...channelCases, ...clientCases].map((each): SuiteCase => ({
    name: each.name,
    timeoutMs: 6 * patienceMs,
    async run() {
      let opened: Awaited<ReturnType<typeof open>> | undefined;
      try {
        await each.run({
          until: (condition, what) => until(condition, what, patienceMs),
          connect: async (onCall) => observedChannel((opened = await open(onCall)).channel),
        });
      } finally {
        opened?.channel.close();
        await opened?.dispose?.();
      }
    },
  }));
  return { name: `${name}: channel suite`, cases };
}

function prepared({ name, needs, run }: TransportCase, options: TransportSuiteOptions): SuiteCase {
  const { open, supports = {}, patienceMs = 10_000 } = options;
  const missing = needs !== undefined && supports[needs] === false;
  return {
    name,
    skipped: missing ? `requires supports.${needs}` : undefined,
    timeoutMs: 6 * patienceMs,
    async run() {
      const world = await open();
      try {
        await run(stageOf(world, patienceMs));
      } finally {
        await world.dispose();
      }
    },
  };
}

function connectorOf(world: TransportWorld): Connector {
  const connector =
    world.connector?.() ?? assert.fail('the world has no connector method; add one or set supports.clients to false');
  return { connect: (address) => observedChannel(connector.connect(address)) };
}

function observedChannel(channel: Channel): Channel {
  return {
    request: (payload, options) => observed(channel.request(payload, options)),
    get closed() {
      return channel.closed;
    },
    close: () => channel.close(),
  };
}

function stageOf(world: TransportWorld, patienceMs: number): TransportStage {
  return {
    start: (options) => world.start(options),
    unusedAddress: () => world.unusedAddress(),
    connector: () => connectorOf(world),
    silence: (node) =>
      world.silence === undefined
        ? assert.fail('the world has no silence method; add one or set supports.silence to false')
        : world.silence(node),
    dispose: () => world.dispose(),
    until: (condition, what) => until(condition, what, patienceMs),
  };
}
