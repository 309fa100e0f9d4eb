import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert } from 'vitest';
import type { TestContext } from 'vitest';
import { startChild } from '../../../scripts/child.mjs';
import type { Child } from '../../../scripts/child.mjs';
import { freeBasePort } from '../../support/ports.js';
import { detectAndRepair, writeDuring } from './repair.js';

export interface FeeMode {
  readonly machine: 'store' | 'defineStateMachine' | 'defineObjects';
  readonly discover?: boolean;
  readonly inMemory?: boolean;
  readonly ephemeral?: boolean;
  readonly shared?: boolean;
  readonly thread?: boolean;
  readonly autoCheck?: boolean;
}

export interface FeeCluster {
  readonly addresses: readonly string[];
  readonly instances: readonly Child[];
  stderr(): string;
}

/** Starts three members of `fee-instance.mjs`. The third has another fee, and with `shared`, two processes. */
export async function startFeeCluster(
  { machine, discover, inMemory, ...common }: FeeMode,
  context: TestContext,
): Promise<FeeCluster> {
  const port = await freeBasePort();
  const root = mkdtempSync(join(tmpdir(), 'raft-repair-'));
  const addresses = [1, 2, 3].map((id) => `127.0.0.1:${port + id}`);
  const peers = addresses.map((address, at) => `${at + 1}=${address}`).join();
  let stderr = '';
  const instances = (common.shared ? [1, 2, 3, 3] : [1, 2, 3]).map((id) => {
    const members = discover ? { discover: addresses, listen: addresses[id - 1] } : { id, peers };
    const options = JSON.stringify({ ...common, ...members, directory: inMemory ? undefined : join(root, `${id}`) });
    const env = { ...process.env, MACHINE: machine, FEE: id === 3 ? '5' : '1' };
    const instance = startChild(join(import.meta.dirname, 'fee-instance.mjs'), [options], { env, silent: true });
    instance.child.stderr!.on('data', (text: string) => (stderr += text));
    return instance;
  });
  context.onTestFinished(async () => {
    await Promise.all(instances.map((instance) => instance.kill()));
    rmSync(root, { recursive: true, force: true });
  });
  await Promise.all(instances.map((instance) => instance.ready()));
  // A member that starts later could load a snapshot instead of running the next command.
  await Promise.all(instances.map((instance) => instance.call('write')));
  return { addresses, instances, stderr: () => stderr };
}

/** Makes the third member differ, and checks that it is found and repaired without losing or failing a write. */
export async function repairUnderWrites(mode: FeeMode, context: TestContext): Promise<void> {
  const { addresses, instances, stderr } = await startFeeCluster(mode, context);
  await instances[0]!.call('charge');
  const writers = instances.map((instance) => () => instance.call('write'));
  const count = instances.length + (await writeDuring(writers, () => detectAndRepair(addresses, addresses[2]!)));
  assert.equal(stderr().match(/\[replicas_differ]/g)?.length, 1, stderr());
  for (const instance of instances) {
    assert.deepEqual(await instance.call('read'), { count, stored: count, fees: 1 });
    assert.deepInclude(await instance.call('repair'), { ok: true, repaired: [] });
  }
}
