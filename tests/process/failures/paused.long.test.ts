import { expect, test } from 'vitest';
import { KvClient } from '@raft/kv';
import { tcpConnector } from '@raft/transport-tcp';
import { freeBasePort } from '../../support/ports.js';
import { ServerCluster } from '../support/cluster.js';

const read = async (client: KvClient): Promise<string> => {
  const found = await client.get('key', { level: 'lease' });
  return new TextDecoder().decode(found?.value);
};

test('a leader that was paused does not serve a stale lease read when it resumes', async () => {
  const cluster = new ServerCluster({
    transport: 'tcp',
    storage: 'inmemory',
    directory: '',
    basePort: await freeBasePort(),
    flags: ['--lease-reads'],
  });
  const clientOf = (ids: readonly string[]): KvClient =>
    new KvClient({
      peers: Object.fromEntries(ids.map((id) => [id, cluster.addresses[cluster.ids.indexOf(id)] ?? ''])),
      connector: tcpConnector(),
      timeoutMs: 60_000,
    });
  const clients: KvClient[] = [];
  try {
    cluster.startAll();
    const paused = await cluster.leader();
    const near = clientOf([paused]);
    const far = clientOf(cluster.ids.filter((id) => id !== paused));
    clients.push(near, far);
    await near.set('key', 'before');
    expect(await read(near)).toBe('before');
    cluster.pause(paused);
    await far.set('key', 'after');
    // The request waits in the paused process's socket, so it is the first thing that the process handles.
    const response = read(near);
    cluster.continue(paused);
    expect(await response).toBe('after');
  } finally {
    for (const client of clients) client.close();
    await cluster.killAll();
  }
});

test('with --quiesce an idle leader sends no heartbeats, but is still replaced when it hangs', async () => {
  const cluster = new ServerCluster({
    transport: 'tcp',
    storage: 'inmemory',
    directory: '',
    basePort: await freeBasePort(),
    flags: ['--quiesce', '--peer-timeout', '1000', '--heartbeat-interval', '20'],
  });
  const client = new KvClient({ peers: cluster.addresses, connector: tcpConnector(), timeoutMs: 60_000 });
  try {
    cluster.startAll();
    const leader = await cluster.leader();
    await client.set('key', 'before');
    const address = cluster.addresses[cluster.ids.indexOf(leader)]!;
    let last = '';
    const isSilent = async (): Promise<boolean> => {
      const before = last;
      last = JSON.stringify((await client.status(address)).sent);
      return last === before;
    };
    // Poll every ten heartbeat intervals.
    await expect.poll(isSilent, { interval: 200 }).toBe(true);
    cluster.pause(leader);
    const follower = cluster.addresses.find((other) => other !== address)!;
    const leaderOf = async (): Promise<string> => (await client.status(follower)).leaderId ?? leader;
    await expect.poll(leaderOf).not.toBe(leader);
  } finally {
    client.close();
    await cluster.killAll();
  }
});
