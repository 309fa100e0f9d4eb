import { kvV1 } from '@raft/proto';
import { expect, it, vi } from 'vitest';
import { post, serve, startStore } from './port-support.js';

it('reports the TTL for a keep-alive that is committed together with a later revocation', async () => {
  const node = await startStore();
  const server = await serve({}, node);
  const { ID } = (await post(server, '/v3/lease/grant', { TTL: 60 })).body;
  const keepAlive = async () => (await post(server, '/v3/lease/keepalive', { ID })).body['result'];
  const revocation = kvV1.Command.encode({ revokeLease: { id: Number(ID) } }).finish();
  const propose = node.propose.bind(node);
  vi.spyOn(node, 'propose').mockImplementationOnce(async (command, options) => {
    const [renewal] = await Promise.all([propose(command, options), propose(revocation)]);
    return renewal;
  });
  expect(await keepAlive()).toMatchObject({ ID, TTL: '60' });
  expect(await keepAlive()).not.toHaveProperty('TTL');
});
