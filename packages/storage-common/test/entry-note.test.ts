import { defineStateMachine, EntryType, structuredCodec } from '@raft/core';
import { expect, it } from 'vitest';
import { entryNote } from '../src/entry-note.js';

const noteOf = (type: EntryType, ...bytes: number[]): string | undefined =>
  entryNote({ index: 1, term: 1, type, data: Uint8Array.from(bytes) });

it('names a command with or without a session and the key-value store', () => {
  const commands = { pay(_state: object, _argument: unknown) {} };
  const { codec } = defineStateMachine({ initial: {}, commands, queries: {}, codec: structuredCodec() })();
  for (const argument of ['x'.repeat(1000), undefined, 1n]) {
    for (const mark of [[], [0, 1]]) {
      const bytes = [...mark, ...codec.encode(['pay', argument])];
      expect(noteOf(EntryType.command, ...bytes)).toBe('command pay');
      expect(noteOf(EntryType.sessionCommand, 1, 0x80, 1, 7, 0, ...bytes)).toBe('command pay');
    }
  }
});

it('escapes control characters in a name', () => {
  expect(noteOf(EntryType.command, ...Buffer.from('["a\\n\\"é\u009b"]'))).toBe('command a\\n"é\\u009b');
});

it('has no note for other or malformed commands', () => {
  for (const text of ['', '\n\u0007["pay"]', '["pay', '["\\x"]', '[1]']) {
    for (const type of [EntryType.command, EntryType.sessionCommand])
      expect(noteOf(type, ...Buffer.from(text))).toBeUndefined();
  }
});
