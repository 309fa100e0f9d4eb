import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { fileStorage } from '@raft/storage-file';
import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { unpack } from './directories.mjs';
import { library, recordingOf, releasesWith, thisCheckout } from './recordings.js';
import { outcomeOf, recordRows, rowSetups, startRows } from './release-rows.mjs';
import type { RowSetup, RowsRecording } from './release-rows.mjs';

/** What the entries of each setup must contain, so that the recording covers the whole format. */
const inEveryLog = [
  /\["\$rows","append",/,
  /\{"result":/,
  /\{"alarm":"reminders\/switched\/due"\}/,
  /"notes\/switched\/removed",\[\]/,
];
const ofNode = [/"switch":"migrate","rows":"\w+"/, /\["\$rows"\]/];
const patches = [/"text":\[\d+,0," and another"\]/, /"draft":\[\]/, /"tags":\[1,\d+,\[\{"n":2\}/];
const checksum = /"notes\/large",\[\d+,\{"text":/;
const inLog: Record<RowSetup, RegExp[]> = {
  json: [...patches, ...ofNode, checksum],
  structured: [...patches, ...ofNode, checksum, /"readers":\[2,0,/, /"votes":\[1,1,/, /"bytes":\[20,0,/],
  custom: ofNode,
  embedded: patches,
};

/** Later releases store only the code of a rejection, with this message. */
const withDetails = new Set(['73de5d2c', 'f5570e83', '79b2cab8b']);
const storedMessage = 'the command was rejected; this member has only the code of its error';

/** Returns the snapshot and the entries after it as text. */
async function storedIn(directory: string, { lastIndex, snapshotIndex }: RowsRecording): Promise<[string, string]> {
  const storage = fileStorage({ directory });
  try {
    const restored = await storage.open({ nodeId: '1', clusterId: 'raft', groupId: 'default' });
    expect(restored).toMatchObject({ repairs: [], snapshot: { index: snapshotIndex } });
    expect(JSON.stringify(restored.snapshot!.configuration.commandNames)).toContain('$table:notes');
    const reader = (await storage.openSnapshot())!;
    const snapshot = await buffer(reader.chunks());
    await reader.close();
    const entries = await storage.entries(snapshotIndex + 1, lastIndex + 1, Infinity);
    return [String(snapshot), entries.map(({ data }) => Buffer.from(data)).join('\n')];
  } finally {
    await storage.close();
  }
}

describe.each([...releasesWith('rows'), thisCheckout])('rows of %s', (source) => {
  it.for(rowSetups)('are rebuilt from the snapshot and the log: %s', async (setup) => {
    const scratch = temporaryDirectory();
    const recording: RowsRecording =
      source === thisCheckout
        ? await recordRows(library, setup, scratch)
        : recordingOf<Record<RowSetup, RowsRecording>>(source, 'rows')[setup];
    const directory = join(scratch, 'recorded');
    unpack(recording.files, directory);

    const [snapshot, log] = await storedIn(directory, recording);
    expect(snapshot).toMatch(
      RegExp(`versioned snapshot, format 2",\\d,\\d+,"${setup === 'embedded' ? 'json' : setup}"`),
    );
    for (const pattern of [...inEveryLog, ...inLog[setup]]) expect(log).toMatch(pattern);
    const hasDetails = withDetails.has(source);
    const message = hasDetails ? 'the note is locked' : storedMessage;
    expect(log).toContain(`{"error":"${message}","code":"LOCKED"${hasDetails ? ',"fields":' : '}'}`);

    const member = await startRows(library, setup, 2, directory);
    onTestFinished(member.stop);
    expect(member.node.status().stateMachineVersion).toMatchObject({ active: 2, replicate: 'rows' });
    for (const retry of recording.retries)
      expect(await outcomeOf(member, retry)).toBe(retry.outcome.replace('the note is locked', message));
    expect(await member.app.read(['all'])).toEqual(recording.contents);
    await member.app.propose(['edit', 'snapshot/edited']);
  });
});
