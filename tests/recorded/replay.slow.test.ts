import { describe, expect, it, onTestFinished } from 'vitest';
import { temporaryDirectory } from '../support/cleanup.js';
import { unpack } from './directories.mjs';
import { patient } from './library.mjs';
import { library, recordingOf, releasesWith, thisCheckout } from './recordings.js';
import { applications, recordReplay, startApplication } from './release-replay.mjs';
import type { ReplayRecording } from './release-replay.mjs';

describe.each(Object.keys(applications) as (keyof typeof applications)[])('the log "%s"', (name) => {
  it.for([...releasesWith(name), thisCheckout])('of %s replays to the state that it had there', async (source) => {
    const { contents, files }: ReplayRecording =
      source === thisCheckout ? await recordReplay(library, name, temporaryDirectory()) : recordingOf(source, name);
    // A snapshot at the end of the log would leave nothing to replay.
    expect(Object.keys(files).filter((file) => file.endsWith('.snapshot'))).toHaveLength(name === 'objects' ? 1 : 0);
    const node = await startApplication(library, name, unpack(files, temporaryDirectory()));
    onTestFinished(() => node.stop());
    expect(await node.read(applications[name].query, patient)).toEqual(contents);
  });
});
