import type { Connector } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { closedAfterTest, startCluster as startNodes } from '../../../service/test/support.js';
import { KvClient, kvService, KvStateMachine, type KvStateMachineOptions } from '../../src/index.js';

/** Runs before a request is sent, and may delay it. */
type Intercept = (request: kvV1.Request) => Promise<unknown>;

export interface RestartableCluster {
  connect(intercept?: Intercept): KvClient;
  /** Restarts a node from a snapshot that includes `revision`, which discards its history before command version 2. */
  restart(id: string, revision: number): Promise<void>;
}

/** Starts real nodes in memory, which stop when the test ends. */
export async function startCluster(
  ids: readonly string[],
  options: KvStateMachineOptions | ((id: string) => KvStateMachineOptions) = {},
): Promise<RestartableCluster> {
  const peers = Object.fromEntries(ids.map((id) => [id, `node-${id}`]));
  const stateMachine = (id: string) => new KvStateMachine(typeof options === 'function' ? options(id) : options);
  const { reach, restart } = await startNodes(stateMachine, { service: kvService, bootstrap: peers });
  const connect = (intercept?: Intercept): KvClient =>
    closedAfterTest(new KvClient({ peers, connector: intercepted(reach.connector, intercept), timeoutMs: 20_000 }));
  return { connect, restart };
}

function intercepted(connector: Connector, intercept: Intercept | undefined): Connector {
  return {
    connect(address) {
      const channel = connector.connect(address);
      const send = channel.request.bind(channel);
      channel.request = async (payload, options) => {
        await intercept?.(kvV1.Request.decode(payload));
        return send(payload, options);
      };
      return channel;
    },
  };
}
