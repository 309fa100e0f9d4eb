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

it('describes a row entry on one bounded line, without its data', () => {
  const note = (...fields: unknown[]) => {
    const bytes = structuredCodec().encode(['$rows', ...fields]);
    const notes = [[], [0, 1]].flatMap((mark) => [
      noteOf(EntryType.command, ...mark, ...bytes),
      noteOf(EntryType.sessionCommand, 1, 0x80, 1, 7, 0, ...mark, ...bytes),
    ]);
    expect(new Set(notes).size).toBe(1);
    return notes[0];
  };
  for (const data of ['secret', undefined, 1n]) {
    expect(note(['pay', data], 1, { result: data }, 'a/1', [{ data }], 'a/2', [])).toBe(
      'command pay: changed "a/1", "a/2"',
    );
  }
  expect(note('pay', 0, 0)).toBe('command pay: changed no rows');
  expect(note('pay', 0, 0, '', [0, '{"secret":1}'])).toBe('command pay: changed the state');
  expect(note('pay', 0, { error: '' })).toBe('command pay: rejected');
  expect(note('pay', 0, { error: 'secret', code: 404 })).toBe('command pay: rejected with code 404');
  expect(note()).toMatch(/^command skipped/);
  expect(note('a\n', 0, { error: '', code: '\u009b' })).toBe('command a\\n: rejected with code "\\u009b"');
  expect(note('pay', 0, 0, 'a/"\u001b\u202e', [])).toBe('command pay: changed "a/\\"\\u001b\\u202e"');
  const writes = Array.from({ length: 25 }, () => [`a/${'k'.repeat(200)}`, []]).flat();
  expect(note('pay', 0, 0, ...writes)).toMatch(/^command pay: changed ("a\/k{98}\.\.\.",? ){10}and 15 more$/);
});

it('has no note for other or malformed commands', () => {
  for (const text of ['', '\n\u0007["pay"]', '["pay', '["\\x"]', '[1]', '["$rows",', '["$rows",null,0,null]']) {
    for (const type of [EntryType.command, EntryType.sessionCommand])
      expect(noteOf(type, ...Buffer.from(text))).toBeUndefined();
  }
});
