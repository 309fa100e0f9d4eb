import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, test } from 'vitest';
import { startNode } from '../../../src/index.js';
import { recorder } from '../support/recorder.js';

/** Returns what a transport factory receives as `advertise`, and the node's warnings. */
async function start(advertise: unknown, isFactory = true) {
  const network = memoryNetwork();
  const passed: unknown[] = [];
  const warnings: string[] = [];
  const factory = (options: object) => {
    if ('advertise' in options) passed.push(options.advertise);
    return network.transport({ nodeId: '1' });
  };
  const node = await startNode({
    id: '1',
    listen: '0.0.0.0:7001',
    advertise: advertise as string,
    transport: isFactory ? factory : network.transport({ nodeId: '1' }),
    storage: memoryStorage(),
    stateMachine: recorder(),
    logger: (level, message) => void (level === 'warn' && warnings.push(message)),
  });
  await node.stop();
  return { passed, warnings };
}

test('startNode passes advertise to a transport factory, only if it is set', async () => {
  expect(await start('host-1:7001')).toEqual({ passed: ['host-1:7001'], warnings: [] });
  expect(await start(undefined)).toEqual({ passed: [], warnings: [] });
});

test.each(['host-1', '0.0.0.0:7001', 'host-1:0', '', true])(
  'startNode warns about advertise: %j, and starts',
  async (given) => {
    expect(await start(given)).toEqual({ passed: [], warnings: [expect.stringContaining('it must be a host:port')] });
  },
);

test('startNode warns that advertise cannot reach a transport that already exists', async () => {
  expect((await start('host-1:7001', false)).warnings).toEqual([
    expect.stringContaining('the transport already exists'),
  ]);
});
