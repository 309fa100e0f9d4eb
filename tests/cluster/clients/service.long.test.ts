import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startNode } from '@raft/core';
import { connect, nodeService } from '@raft/service';
import { memoryStorage } from '@raft/storage-memory';
import { grpcConnector, grpcTransport } from '@raft/transport-grpc';
import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { it } from 'vitest';
import { bank } from '../../../packages/service/test/support.js';
import { root } from '../../repo/files.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const program = join(root, 'apps/client/dist/main.js');

it.concurrent.for([
  ['tcp', tcpTransport, tcpConnector],
  ['grpc', grpcTransport, grpcConnector],
] as const)(
  'raft-client operates a cluster with a custom state machine over %s',
  async ([name, transport, connector], { expect, onTestFinished }) => {
    const base = await freeBasePort();
    const addressOf = (id: string): string => `127.0.0.1:${base + Number(id)}`;
    const bootstrap = { 1: addressOf('1'), 2: addressOf('2') };
    const start = async (id: string, options: object) => {
      const parts = { storage: memoryStorage(), stateMachine: bank(), service: nodeService };
      // Starting raft-client can stall a busy machine for longer than the default election timeout.
      const node = await startNode({
        id,
        transport,
        ...parts,
        electionTimeoutMs: { min: 1500, max: 3000 },
        ...options,
      });
      onTestFinished(() => node.stop());
      return node;
    };
    const nodes = await Promise.all([
      start('1', { bootstrap }),
      start('2', { bootstrap }),
      // Pass a transport object instead of a factory, so that the service is attached after it was created.
      start('3', { transport: transport({ nodeId: '3', clusterId: 'raft', listen: addressOf('3') }) }),
    ]);
    await using client = connect({ peers: bootstrap, connector: connector(), stateMachine: bank, timeoutMs: 30_000 });
    expect(await client.propose(['deposit', 'ada', 1])).toBe(1);

    const flags = ['--transport', name, '--peers', addressOf('1'), '--timeout', '30000'];
    const run = async (...command: string[]): Promise<string> =>
      (await promisify(execFile)(process.execPath, [program, ...command, ...flags])).stdout;
    expect(await run('status')).toMatch(/leader/);
    await run('members', 'add', `3=${addressOf('3')}`);
    expect(await run('members', 'list')).toContain(addressOf('3'));
    await run('transfer-leader', '3');
    await run('snapshot', '2');
    await run('configure', '2', 'max-pending=77');
    expect(nodes[2].status().role).toBe('leader');
    expect(nodes[1].status().snapshotIndex).toBeGreaterThan(0);
    expect(nodes[1].configure().maxPending).toBe(77);
    await expect(run('get', 'key')).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringContaining('not the key-value store'),
    });

    expect(await client.status(addressOf('3'))).toMatchObject({ role: 'leader' });
    await nodes[2].stop();
    expect(await client.propose(['deposit', 'ada', 1])).toBe(2);
    expect(await client.read(['balance', 'ada'])).toBe(2);
  },
);
