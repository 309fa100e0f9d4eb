import { join } from 'node:path';
import { createNode } from '@raft/core';
import { encodeSet, KvStateMachine } from '@raft/kv';
import { fileStorage } from '@raft/storage-file';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { skipStalls } from '../support/stall-free-clock.js';
import { unpack } from './directories.mjs';
import { patient, text } from './library.mjs';
import { library, recordingOf, releasesWith, thisCheckout } from './recordings.js';
import { addresses, recordJoint } from './release-joint.mjs';

skipStalls();

it.for([...releasesWith('joint'), thisCheckout])(
  'finishes a membership change that %s left pending',
  async (source) => {
    const members: Awaited<ReturnType<typeof recordJoint>> =
      source === thisCheckout ? await recordJoint(library, temporaryDirectory()) : recordingOf(source, 'joint');
    const root = temporaryDirectory();
    const network = memoryNetwork();
    async function start(id: keyof typeof addresses) {
      const transport = network.transport({ nodeId: String(id), address: addresses[id] });
      const node = createNode({
        id: String(id),
        storage: fileStorage({ directory: unpack(members[id]!, join(root, String(id))) }),
        transport,
        stateMachine: new KvStateMachine(),
        heartbeatIntervalMs: 25,
        electionTimeoutMs: { min: 150, max: 300 },
        logger() {},
      });
      onTestFinished(() => node.stop().then(() => transport.close()));
      await transport.start();
      await node.start();
      return node;
    }

    const first = await start(1);
    // The removed voter still counts, so its address must be known. 6d99cd88 and older releases left it out.
    expect(first.status().membership).toMatchObject({ voters: ['1', '2'], outgoing: ['1', '2', '3'], addresses });

    const [second] = await Promise.all([start(2), start(3)]);
    await expect.poll(() => second.status().membership).toMatchObject({ voters: ['1', '2'], outgoing: [] });
    expect(second.status().membership.addresses).toEqual({ 1: 'one:1', 2: 'two:1' });
    await expect.poll(() => second.propose(encodeSet('next', 'new'), patient)).toMatchObject({ type: 'set' });
    const page = await second.read({ type: 'list', prefix: new Uint8Array() }, patient);
    expect(page.type === 'list' && page.items.map(({ value }) => text(value))).toEqual(['acknowledged', 'new']);
  },
);
