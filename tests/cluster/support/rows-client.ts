import { defineTables, startNode, table } from '@raft/core';
import type { Codec, RaftNode } from '@raft/core';
import { nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { grpcTransport } from '@raft/transport-grpc';
import { tcpTransport } from '@raft/transport-tcp';
import { expect, onTestFinished } from 'vitest';
import { runClient } from '../../../apps/client/src/cli.js';
import type { ProgramContext } from '../../../apps/client/src/commands/context.js';
import { freeBasePort } from '../../support/ports.js';

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `raft-client` in this process. Arguments are separated by spaces. */
export type Run = (line: string, context?: Partial<ProgramContext>) => Promise<Outcome>;

export interface ShopOptions {
  readonly replicate?: 'rows' | 'commands';
  readonly codec?: Codec<unknown>;
  readonly transport?: 'tcp' | 'grpc';
  readonly size?: number;
}

type ShopNode = Pick<RaftNode<unknown[], unknown, never, unknown>, 'propose' | 'proposeMany' | 'stop'>;

export const tokenOf = (role: string): string => `a-token-for-the-${role}-role`;
export const patient = { timeoutMs: 60_000 };

export const linesOf = ({ stdout }: Outcome): Record<string, unknown>[] =>
  stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Record<string, unknown>);
export const keysOf = (outcome: Outcome): unknown[] => linesOf(outcome).map(({ key }) => key);
export const failed = (code: number, text: string): Outcome => ({
  code,
  stdout: '',
  stderr: expect.stringContaining(text),
});

export function shopOf({ replicate = 'rows', codec }: ShopOptions = {}) {
  return defineTables({
    version: 1,
    replicate,
    logArguments: ['put'],
    ...(codec && { codec }),
    tables: {
      users: table<{ city: string; age: number }>().index('byCity', ({ city, age }) => [city, age]),
      notes: table<object>(),
    },
    commands: {
      put: (db, name: 'users' | 'notes', key: string, row: object) => void db[name].set(key, row as never),
      fill(db, count: number) {
        for (let n = 0; n < count; n++) db.users.set(`u${1000 + n}`, { city: n % 2 ? 'oslo' : 'paris', age: -n });
      },
    },
    queries: {},
  });
}

export function clientOf(address: string, transport: string = 'tcp'): Run {
  return async (line, context) => {
    let [stdout, stderr] = ['', ''];
    const env = { RAFT_PEERS: address, RAFT_TRANSPORT: transport, RAFT_TIMEOUT: '1m', RAFT_TOKEN: tokenOf('admin') };
    const code = await runClient(line.split(' '), {
      directory: '.',
      stdout: (output) => void (stdout += String(output)),
      stderr: (text) => void (stderr += text),
      ...context,
      env: { ...env, ...context?.env },
    });
    return { code, stdout, stderr };
  };
}

/** Starts a cluster, which needs `skipStalls`. `run` knows only a follower, if there is one. */
export async function startShop(options: ShopOptions = {}): Promise<{ node: ShopNode; nodes: ShopNode[]; run: Run }> {
  const { transport = 'tcp', size = 1 } = options;
  const basePort = await freeBasePort();
  const ids = Array.from({ length: size }, (_, at) => String(at + 1));
  const bootstrap = Object.fromEntries(ids.map((id, at) => [id, `127.0.0.1:${basePort + at}`]));
  const grants = new Map((['write', 'admin'] as const).map((role) => [tokenOf(role), { name: role, role }]));
  const nodes = await Promise.all(
    ids.map(async (id) => {
      const node = await startNode({
        id,
        bootstrap,
        transport: { tcp: tcpTransport, grpc: grpcTransport }[transport],
        storage: memoryStorage(),
        stateMachine: shopOf(options),
        service: (served) => nodeService(served, { tokens: (token) => grants.get(token) }),
        electionTimeoutMs: { min: 100, max: 200 },
        heartbeatIntervalMs: 20,
        logger() {},
      });
      onTestFinished(() => node.stop());
      return node;
    }),
  );
  await nodes[0]!.propose(['fill', 0], patient);
  const node = nodes.find((each) => each.status().role !== 'leader') ?? nodes[0]!;
  return {
    node: node as unknown as ShopNode,
    nodes: nodes as unknown as ShopNode[],
    run: clientOf(bootstrap[node.id]!, transport),
  };
}
