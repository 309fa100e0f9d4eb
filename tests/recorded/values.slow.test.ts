import { buffer } from 'node:stream/consumers';
import { fileStorage } from '@raft/storage-file';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { variants } from '../support/tier.js';
import { unpack } from './directories.mjs';
import { patient } from './library.mjs';
import { library, recordingOf, releasesWith, thisCheckout } from './recordings.js';
import { heading, keyOf, recordValues, startValues, valueSetups } from './release-values.mjs';
import type { ValueSetup, ValuesRecording } from './release-values.mjs';

const recorded = (commit: string, setup: ValueSetup): ValuesRecording =>
  recordingOf<Record<ValueSetup, ValuesRecording>>(commit, 'values')[setup];

async function start(setup: ValueSetup, { files }: ValuesRecording) {
  const node = await startValues(library, setup, unpack(files, temporaryDirectory()));
  onTestFinished(() => node.stop());
  return node;
}

/** Returns the snapshot and the entries after it as text. */
async function storedIn({ files, lastIndex, snapshotIndex }: ValuesRecording): Promise<[string, string]> {
  const storage = fileStorage({ directory: unpack(files, temporaryDirectory()) });
  try {
    const restored = await storage.open({ nodeId: '1', clusterId: 'raft', groupId: 'default' });
    expect(restored).toMatchObject({ repairs: [], snapshot: { index: snapshotIndex } });
    const reader = (await storage.openSnapshot())!;
    const snapshot = await buffer(reader.chunks());
    await reader.close();
    const entries = await storage.entries(snapshotIndex + 1, lastIndex + 1, Infinity);
    return [String(snapshot), entries.map(({ data }) => Buffer.from(data)).join('\n')];
  } finally {
    await storage.close();
  }
}

describe.each([...releasesWith('values'), thisCheckout])('values of %s', (source) => {
  it.for(source === thisCheckout ? variants(valueSetups) : valueSetups)(
    'are rebuilt from the snapshot and the log: %s',
    async (setup) => {
      const recording =
        source === thisCheckout ? await recordValues(library, setup, temporaryDirectory()) : recorded(source, setup);
      const [snapshot, log] = await storedIn(recording);
      expect(snapshot).toContain(setup.endsWith('0') ? 'rows, format 1",1]' : 'versioned snapshot, format 2');
      expect(log, 'a change that copies a part of the old encoding').toMatch(/\[\d+,\[0,\d{3}\],"/);
      if (setup.startsWith('objects')) expect(log).toContain('"log/deleted",null');

      const node = await start(setup, recording);
      const { snapshot: first, log: second } = recording.calls;
      expect(await node.propose(first.add.command, { session: first.add.session, ...patient })).toBe(2);
      expect(await node.propose(second.add.command, { session: second.add.session, ...patient })).toBe(3);
      await node.propose(['add', ...keyOf(setup), 'new'], patient);
      expect(await node.read(['lines', ...keyOf(setup)], patient)).toEqual([heading, 'snapshot', 'log', 'new']);
      if (setup.startsWith('objects'))
        expect(await node.read(['$keys', {}], patient)).toMatchObject({ keys: ['kept'] });
    },
  );
});

it.for(valueSetups)('a retry gets the details of a rejection that 79b2cab8b has stored: %s', async (setup) => {
  const recording = recorded('79b2cab8b', setup);
  const node = await start(setup, recording);
  for (const [line, { reject, refuse }] of Object.entries(recording.calls)) {
    const [error, value] = await Promise.all(
      [reject, refuse].map(({ command, session }) =>
        node.propose(command, { session, ...patient }).then(expect.unreachable, ({ cause }) => cause),
      ),
    );
    expect(error).toBeInstanceOf(RangeError);
    expect(error).toMatchObject({ message: `cannot add ${line}`, code: 'LOCKED', issues: [{ line }] });
    expect(error.cause).toStrictEqual(new TypeError('the lock is taken'));
    expect(value).toEqual({ status: 409, line });
  }
});
