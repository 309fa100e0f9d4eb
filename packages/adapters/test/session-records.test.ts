import { systemClock } from '@raft/core';
import { expect, test } from 'vitest';
import { SessionRecords } from '../src/session-records.js';

test('refuses too many changes of one session only after the event loop has run', async () => {
  const kv = { get: async () => undefined };
  const records = new SessionRecords(kv as never, 'session/', (send) => send({}));
  const update = () => records.update('ada', (record) => record);
  const accepted = Array.from({ length: 10_000 }, update);
  let hasRun = false;
  systemClock().defer(() => (hasRun = true));
  expect(await update().catch(({ code }) => [code, hasRun])).toEqual(['RAFT_OVERLOADED', true]);
  await Promise.all(accepted);
});
