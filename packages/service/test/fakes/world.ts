import type { CallOptions, Codec } from '@raft/core';
import { type VirtualClock, virtualClock } from '../../../../tests/support/virtual-clock.js';
import { type ClientOptions, type ClusterClient, connect } from '../../src/index.js';
import { BatchingClient } from './batching-client.js';
import { FakeServers } from './servers.js';

/** A client of a state machine whose commands, queries and results are strings. */
export interface TextClient extends ClusterClient {
  propose(command: string, options?: CallOptions): Promise<string>;
  read(query: string, options?: CallOptions): Promise<string>;
}

export interface World<Client = TextClient> {
  readonly clock: VirtualClock;
  readonly servers: FakeServers;
  readonly client: Client;
}

export type MakeWorld<Client = TextClient> = (options?: Partial<ClientOptions>) => World<Client>;

/** The worlds have a client for the fake servers a, b and c, with minimal backoff and no background requests. */
export function worldsOf<Client>(
  create: (options: ClientOptions) => Client,
  encodeError?: ConstructorParameters<typeof FakeServers>[1],
): MakeWorld<Client> {
  return (options = {}) => {
    const clock = virtualClock();
    const servers = new FakeServers(clock, encodeError);
    const client = create({
      peers: ['a', 'b', 'c'],
      connector: servers,
      clock,
      random: () => 0,
      sessions: false,
      refreshMs: 0,
      ...options,
    });
    return { clock, servers, client };
  };
}

const text: Codec<string> = { encode: (value) => Buffer.from(value), decode: (bytes) => Buffer.from(bytes).toString() };
const stateMachine = { codec: text, resultCodec: text, queryCodec: text, answerCodec: text };

export const connectWorld: MakeWorld = worldsOf((options) =>
  connect<string, string, string, string>({ ...options, stateMachine }),
);

export const batchingWorld: MakeWorld<BatchingClient> = worldsOf((options) => new BatchingClient(options));

/** For `describe.each`: calls must behave the same whether or not their commands can share a request. */
export const worlds: readonly (readonly [string, MakeWorld])[] = [
  ['connect', connectWorld],
  ['batching', batchingWorld],
];
