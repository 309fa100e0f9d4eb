import { setTimeout as sleep } from 'node:timers/promises';
import { KvClient } from '@raft/kv';
import { tcpConnector } from '@raft/transport-tcp';
import { assert, vi } from 'vitest';
import { run } from './programs.js';

/** Calls each writer repeatedly until `work` ends. Resolves with the number of writes, and rejects if one has failed. */
export async function writeDuring(
  writers: readonly (() => Promise<unknown>)[],
  work: () => Promise<void>,
): Promise<number> {
  const done = new AbortController();
  let written = 0;
  const writing = writers.map(async (write) => {
    for (; !done.signal.aborted; await sleep(100)) {
      await write();
      written++;
    }
  });
  await Promise.all([...writing, work().finally(() => done.abort())]);
  return written;
}

/** Waits until every member reports a check in which the members at the addresses `differing` differ. */
export async function waitForCheck(peers: readonly string[], differing: readonly string[]): Promise<void> {
  const client = new KvClient({ peers, connector: tcpConnector() });
  const poll = async (): Promise<void> => {
    for (const address of peers) {
      const { lastCheck, membership } = await client.status(address);
      assert.deepEqual(
        lastCheck?.differing.map((id) => membership.addresses[id]),
        [...differing],
      );
    }
  };
  await vi.waitFor(poll, { timeout: 60_000, interval: 250 }).finally(() => client.close());
}

/** Waits for an automatic check to find the member at `address`, and repairs it with `raft-client`. */
export async function detectAndRepair(peers: readonly string[], address: string): Promise<void> {
  const env = { RAFT_PEERS: peers.join(), RAFT_TRANSPORT: 'tcp', RAFT_TIMEOUT: '60000' };
  async function client(exitCode: number, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await run('client', args, { env });
    assert.equal(code, exitCode, stdout + stderr);
    return stdout + stderr;
  }

  await waitForCheck(peers, [address]);
  const status = await client(0, 'status');
  const [, id, role] =
    new RegExp(`^${address} +(\\S+) +(\\S+) .*STATE DIFFERS`, 'm').exec(status) ?? assert.fail(status);
  if (role === 'leader') {
    assert.include(await client(1, 'check', '--repair'), 'raft-client transfer-leader');
    await client(0, 'transfer-leader');
  }
  assert.include(await client(0, 'check', '--repair'), `node ${id} loaded the leader's state\nall members agree`);
  await waitForCheck(peers, []);
}
