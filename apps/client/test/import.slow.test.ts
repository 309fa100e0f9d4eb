import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { once } from 'node:events';
import { OverloadedError, TimeoutError, UnknownOutcomeError } from '@raft/core';
import type { CallOptions } from '@raft/core';
import type { KvClient } from '@raft/kv';
import { afterAll, describe, expect, test } from 'vitest';
import { importStore } from '../src/backup/import.js';
import { EntryReader } from '../src/backup/reader.js';
import { transaction } from '../src/commands/transaction.js';
import type { Encoding } from '../src/encoding.js';
import type { CommonOptions } from '../src/flags/options.js';
import { exitCodeOf } from '../src/output/exit-codes.js';

const directory = mkdtempSync(join(tmpdir(), 'raft-import-'));
const file = join(directory, 'input');
afterAll(() => rmSync(directory, { recursive: true }));

const options: CommonOptions = {
  addresses: ['h:1'],
  transport: 'grpc',
  timeoutMs: 5000,
  isTimeoutGiven: false,
  encoding: 'utf8',
  output: 'json',
};

interface Setup {
  readonly fromLine?: number;
  readonly encoding?: Encoding;
  readonly signal?: AbortSignal;
  /** Runs before each write, and may fail it. */
  onSet?(key: string, options?: CallOptions): unknown;
}

/** Imports into a fake store. `writes` has `key=value` for each write and `-key` for each deletion. */
async function run(input: string | Buffer, { fromLine = 1, encoding = 'utf8', signal, onSet }: Setup = {}) {
  writeFileSync(file, input);
  const writes: string[] = [];
  const client = {
    async set(key: string | Uint8Array, value: string | Uint8Array, call?: CallOptions) {
      await onSet?.(String(key), call);
      return { revision: writes.push(`${String(key)}=${String(value)}`) };
    },
    delete: async (key: string | Uint8Array) => ({ existed: true, revision: writes.push(`-${String(key)}`) }),
  };
  const context = signal ? { interrupted: () => signal } : {};
  const ending = await importStore(
    { command: 'import', file, fromLine },
    client,
    { ...options, encoding },
    context,
  ).then(
    ({ exitCode }) => ({ exitCode, message: '' }),
    (error: Error) => ({ exitCode: exitCodeOf(error), message: error.message }),
  );
  return { ...ending, writes: writes.toSorted() };
}

const [a, b, c] = ['{"key":"a","value":"1"}', '{"key":"b","value":"2"}', '{"key":"c","value":"3"}'];
const [header, end] = ['{"export":1}', '{"end":true,"revision":9}'];
const lines = (...all: string[]): string => `${all.join('\n')}\n`;
const pretty = (json: string): string => JSON.stringify(JSON.parse(json), undefined, 2);
const etcd = (kv: string, rest = ''): string =>
  `{"header":{"cluster_id":14841639068965178418,"revision":4},"kvs":[{"create_revision":2,"mod_revision":2,"version":1,${kv}}]${rest},"count":1}`;

describe('import reads', () => {
  test.each<[string, string | Buffer]>([
    ['JSON Lines', lines(a, '', b)],
    ['an array', `[${a},${b}]`],
    ['a pretty-printed array', pretty(`[${a},${b}]`)],
    ['a pretty-printed export', lines(...[header, a, b, end].map(pretty))],
    ['an export in an array', `[${header},${a},${b},${end}]`],
    ['two complete exports with byte order marks', `\ufeff${lines(header, a, end)}\ufeff${lines(header, b, end)}`],
    ['the output of list', `{"items":[${a},${b}],"more":false}`],
    ['the pretty-printed output of list', pretty(`{"more":false,"items":[${a},${b}]}`)],
    ['CR line endings', `${a}\r${b}\r`],
    ['UTF-16 from PowerShell', Buffer.from(`\ufeff${header}\r\n${a}\r\n${b}\r\n${end}\r\n`, 'utf16le')],
  ])('%s', async (_, input) => {
    expect(await run(input)).toEqual({ exitCode: 0, message: '', writes: ['a=1', 'b=2'] });
  });

  test.each<[string, Encoding, string[]]>([
    ['{"key":"Zm9v","value":"YmE"}', 'base64', ['foo=ba']],
    ['{"key":"Zm9v","value":"YmFy"}', 'utf8', ['Zm9v=YmFy']],
    ['{"key":"Zm9v","value":"YmFy","encoding":"utf8"}', 'base64', ['Zm9v=YmFy']],
    ['{"key":"Zm9v","value":"YmFy","encoding":"base64"}', 'utf8', ['foo=bar']],
    [`${header} {"key":"Zm9v","valueBase64":"YmFy"} ${end}`, 'base64', ['Zm9v=bar']],
    [etcd('"key":"Zm9v","value":"YmFy"'), 'base64', ['foo=bar']],
    [etcd('"key":"Zm9v","value":"YmFy","lease":2563290028188629255'), 'base64', []],
    ['{"key":"Zm9v","value":"YmFy","mod_revision":"2","lease":"0"}', 'base64', ['foo=bar']],
    ['{"found":true,"key":"a","value":"1","revision":3,"createRevision":2,"version":2}', 'utf8', ['a=1']],
    ['{"key":"a","value":"1","lease":null,"type":null,"valueBase64":null,"ephemeral":false}', 'utf8', ['a=1']],
    ['{"key":"a","value":"1","lease":0}', 'utf8', ['a=1']],
    ['{"key":"a","value":"1","ephemeral":true}', 'utf8', []],
    ['{"type":"put","key":"a","value":"1","ephemeral":true}', 'utf8', ['-a']],
    ['{"type":"delete","key":"a","value":null}', 'utf8', ['-a']],
    [String.raw`{"key":"]}\"","value":"\\"}`, 'utf8', [']}"=\\']],
    ['[]', 'utf8', []],
    ['{"items":[],"more":false}', 'utf8', []],
    [`${header} ${end}`, 'utf8', []],
  ])('%s with --encoding %s', async (input, encoding, writes) => {
    expect(await run(input, { encoding })).toEqual({ exitCode: 0, message: '', writes });
  });

  test('the same entries from chunks of any size', async () => {
    const bytes = Buffer.from(pretty(String.raw`[{"key":"日\"\\","value":"🎉","revision":12345,"found":true},${b}]`));
    for (let size = 1; size < 12; size++) {
      const chunks = async function* (): AsyncGenerator<Uint8Array> {
        for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
      };
      const found: string[] = [];
      for await (const { line, key, value } of new EntryReader(1, 'utf8').read(chunks())) {
        found.push(`${line} ${String(key)}=${String(value)}`);
      }
      expect(found).toEqual(['2 日"\\=🎉', '8 b=2']);
    }
  });
});

describe('import rejects', () => {
  test.each<[string | Buffer, string]>([
    ['{"key":"k"', 'is not valid JSON: expected "," or "}", but found "{"'],
    ['{"key":', 'is not valid JSON'],
    ['{"key":"k","value":"cut', 'the string "cut" is truncated'],
    [String.raw`{"key":"k","value":"C:\Users"}`, 'invalid escape'],
    ['{"key":"k","value":"v",}', 'expected a field name in double quotes'],
    ['["key"]', 'expected an object'],
    ['[INFO] done', 'expected an object'],
    ['raft-client: no server is reachable', 'expected an object or an array, but found "raft-client"'],
    ['{"error":{"code":null,"message":"no leader","exitCode":1}}', 'is an error message'],
    ['{"value":"v"}', 'has no "key" or "keyBase64" field'],
    ['{"key":"","value":"v"}', 'has an empty key'],
    ['{"key":"k"}', 'has no "value" or "valueBase64" field'],
    ['{"key":"k","value":7}', 'has a field "value" that is not a string'],
    ['{"key":7,"value":"v"}', 'has a field "key" that is not a string'],
    ['{"key":"k","value":{"a":1}}', 'has a field "value" that is not a string'],
    ['{"key":"k","value":null}', 'has a null value'],
    [String.raw`{"key":"k","value":"v","\u006bey":"l"}`, 'has the field "key" twice'],
    ['{"key":"k","value":"v","ttl":5}', 'has the unknown field "ttl"'],
    ['{"key":"k","value":"v","__proto__":{}}', 'has the unknown field "__proto__"'],
    ['{"key":"k","value":"v","end":true}', 'has the unknown field "end"'],
    [`{"key":"k","value":"v","items":[${b}]}`, 'has the unknown field "items"'],
    ['{"end":false}', 'has a field "end" that is not true'],
    ['{"export":null}', 'has a field "export" that is not 1'],
    ['{"key":"k","value":"v","type":"DELETE"}', 'has a field "type" that is not "put" or "delete"'],
    ['{"key":"k","value":"v","type":"delete"}', 'is a deletion, but has a value'],
    ['{"key":"k","value":"v","encoding":"hex"}', 'has a field "encoding" that is not "utf8" or "base64"'],
    ['{"key":"k","value":"v","ephemeral":"true"}', 'has a field "ephemeral" that is not true or false'],
    ['{"key":"k","value":"v","lease":"none"}', 'has a field "lease" that is not an integer'],
    ['{"found":false,"key":"k","encoding":"utf8"}', 'did not find the key'],
    ['{"key":"k","value":"a","valueBase64":"YQ=="}', 'has both "value" and "valueBase64"'],
    ['{"key":"k","valueBase64":"?"}', 'has a value that is not valid base64'],
    ['{"key":"k","valueBase64":"===="}', 'has a value that is not valid base64'],
    [String.raw`{"key":"\ud800","value":"v"}`, 'has a key that is not valid Unicode'],
    ['{"key":"Zm9v","mod_revision":2,"value":"YmFy"}', 'add --encoding base64'],
    ['{"key":"Zm9v","mod_revision":2,"encoding":"base64"}', 'etcd omits it with --keys-only'],
    ['{"header":{"revision":4},"count":3}', 'has no "items" or "kvs" array'],
    ['{"key":"k","flags":0,"value":"YmFy"}', 'looks like a Consul export'],
  ])('%s, and can resume at or after it', async (bad, why) => {
    const input = lines(a, '', String(bad), c, b);
    const { message, ...rest } = await run(input);
    expect(rest).toEqual({ exitCode: 2, writes: ['a=1'] });
    expect(message).toContain(why);
    expect(message).toMatch(/^line 3 .*\(written: line 1; not written: all other lines; .* --from-line 3\)$/);
    expect(await run(input, { fromLine: 4 })).toMatchObject({ exitCode: 0, writes: ['b=2', 'c=3'] });
  });

  test('invalid UTF-8 on its exact line', async () => {
    const { message, writes } = await run(Buffer.from(lines(a, b, '{"key":"é","value":""}', c), 'latin1'));
    expect(message).toMatch(/^line 3 is not valid UTF-8.*written: lines 1-2;/);
    expect(writes).toEqual(['a=1', 'b=2']);
  });

  test.each<[string, string, number, number, string]>([
    ['an empty file', '', 1, 1, 'the input is empty'],
    ['a blank file', '\ufeff\r\n', 2, 1, 'the input is empty'],
    ['only a header', lines(header), 1, 1, 'its end marker is missing (nothing was written)'],
    ['no end marker', lines(header, a, b), 1, 1, 'its end marker is missing (written: lines 2-3;'],
    ['no end marker, with the header skipped', lines('', header, a, b), 4, 1, 'its end marker is missing'],
    ['no header', lines(a, end), 1, 1, 'the end marker on line 2 has no header'],
    ['a truncated export and then a whole one', lines(header, a, header, b, end), 1, 1, 'another one begins on line 3'],
    ['the same, resumed', lines(header, a, header, b, end), 4, 1, 'another one begins on line 3'],
    ['a whole export and then a truncated one', lines(header, a, end, header, b), 5, 1, 'its end marker is missing'],
    ['an export and an error message', lines(header, a, 'raft-client: timed out'), 1, 2, 'line 3 is not valid JSON'],
    ['the same, with the message skipped', lines(header, a, 'raft-client: timed out'), 4, 1, 'end marker is missing'],
    ['a later format, with the header skipped', lines('{"export":2,"new":1}', a), 2, 2, 'upgrade raft-client'],
    ['one page of a list', `{"items":[${a}],"more":true}`, 1, 1, 'the list is incomplete'],
    ['one page from etcd', etcd('"key":"Zm9v","value":"","encoding":"base64"', ',"more":true'), 1, 1, 'incomplete'],
    ['an invalid entry that an array skips', lines('[', '{"key" "a"},', b, ']'), 3, 2, 'line 2 is not valid JSON'],
    ['a --from-line past the end', lines(a), 9, 1, 'the input ends before --from-line 9'],
  ])('%s', async (_, input, fromLine, exitCode, message) => {
    expect(await run(input, { fromLine })).toMatchObject({ exitCode, message: expect.stringContaining(message) });
  });

  test.each([
    ['[', '[', 'expected an object', 1],
    ['{"key":', '[', 'is nested more than', 1],
    ['{"key":[', '1,', 'has too many values', 1],
    ['', 'x', 'expected an object or an array', 1],
    ['', '\0', 'contains NUL', 1],
    ['', ' ', 'is longer than the limit', 257],
    ['{"key":"', 'x', 'is longer than the limit', 257],
  ])('%j and then %j forever, without reading much of it', async (start, repeated, message, maxChunks) => {
    let count = 0;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield Buffer.from(start);
      while (++count <= maxChunks) yield Buffer.alloc(65_536, repeated);
    }
    await expect(new EntryReader(1, 'utf8').read(chunks()).next()).rejects.toThrow(message);
  });

  test('long base64 padding in linear time', async () => {
    // A quadratic check takes many minutes for this.
    const { message } = await run(`{"key":"k","valueBase64":"${'='.repeat(1_000_000)}a"}`);
    expect(message).toBe('line 1 has a value that is not valid base64 (nothing was written)');
  });
});

describe('an import that stops', () => {
  const entries = Array.from({ length: 600 }, (_, at) => `{"key":"${at + 1}","value":""}`);
  const failing = (errors: Record<string, Error>): Setup => ({
    onSet: async (key) => errors[key] && Promise.reject(errors[key]),
  });
  const full = new OverloadedError('disk full', 'RAFT_STORAGE_FULL');
  const lost = new UnknownOutcomeError('the connection closed');

  test.each<[string, string, Setup, number, string]>([
    [
      'lines',
      lines(...entries),
      failing({ 3: full, 5: lost, 6: lost }),
      3,
      'stopped at line 3 (written: lines 1-2, 4, 7-512; unknown: lines 5-6; not written: all other lines; resume with --from-line 3): disk full',
    ],
    [
      'lines after --from-line',
      lines(...entries),
      { ...failing({ 600: new TimeoutError('no leader') }), fromLine: 7 },
      1,
      'stopped at line 600 (written: lines 7-599; not written: all other lines from line 7 on; resume with --from-line 600): no leader',
    ],
    [
      'entries that share a line',
      `[${entries.join()}]`,
      failing({ 520: full }),
      1,
      'stopped at entry 520 on line 1 (written: entries 1-519, 521-600; not written: all other entries): disk full',
    ],
    [
      'an invalid entry that shares a line',
      `[${a},{"key":1}]`,
      {},
      2,
      'entry 2 on line 1 has a field "key" that is not a string (written: entry 1; not written: all other entries)',
    ],
  ])('reports the outcome of %s', async (_, input, setup, exitCode, message) => {
    expect(await run(input, setup)).toMatchObject({ exitCode, message });
  });

  test('resumes within a pretty-printed array', async () => {
    const input = pretty(`[${a},${b},${c}]`);
    expect((await run(input, failing({ b: full }))).message).toContain('resume with --from-line 6)');
    expect(await run(input, { fromLine: 6 })).toMatchObject({ exitCode: 0, writes: ['b=2', 'c=3'] });
  });

  test('finishes the writes in flight after an interrupt, and starts no others', async () => {
    const interrupt = new AbortController();
    const onSet = async (key: string, call?: CallOptions): Promise<void> => {
      if (key === '512') interrupt.abort();
      await new Promise(setImmediate);
      call?.signal?.throwIfAborted();
    };
    const { writes, ...ending } = await run(lines(...entries), { signal: interrupt.signal, onSet });
    expect(writes).toHaveLength(512);
    expect(ending).toEqual({
      exitCode: 1,
      message: 'interrupted (written: lines 1-512; not written: all other lines; resume with --from-line 513)',
    });
  });

  test('gives up on a write that hangs after an interrupt', async () => {
    const interrupt = new AbortController();
    const onSet = async (key: string, call?: CallOptions): Promise<void> => {
      if (key !== 'b') return;
      interrupt.abort();
      await once(call!.signal as AbortSignal, 'abort');
      throw lost;
    };
    expect(await run(lines(a, b), { signal: interrupt.signal, onSet })).toMatchObject({
      exitCode: 3,
      message:
        'interrupted (written: line 1; unknown: line 2; not written: all other lines; resume with --from-line 2)',
    });
  });
});

describe('transaction', () => {
  async function sent(input: string | Buffer, encoding: Encoding = 'utf8'): Promise<unknown> {
    writeFileSync(file, input);
    let request: unknown;
    const client = {
      async transaction(given: unknown) {
        request = given;
        return { succeeded: true, revision: 1, results: [] };
      },
    };
    await transaction(file, client as unknown as KvClient, { ...options, encoding });
    return request;
  }

  test.each(['utf8', 'utf16le'] as const)('reads %s with a byte order mark', async (encoding) => {
    const input = Buffer.from('\ufeff{"success":\r\n[{"increment":"é","by":-2}]}\r\n', encoding);
    expect(await sent(input)).toEqual({ success: [{ increment: Buffer.from('é'), by: -2 }] });
  });

  test.each<[string, string | Buffer, string]>([
    ['an empty file', '', 'must be a JSON object'],
    ['a duplicate field', '{"compare":[{"key":"a","absent":true}],\n"compare":[]}', '"compare" twice (line 2)'],
    ['a second transaction', '{}\n{}', 'expected nothing after the object'],
    ['a truncated file', '{"success":[', 'it may be truncated'],
    ['null', '{"compare":[null]}', 'contains null'],
    ['a lone surrogate', String.raw`{"success":[{"delete":"\ud800"}]}`, 'is not valid Unicode'],
    [
      'Latin-1',
      Buffer.from('{"success":\n[{"delete":"é"}]}', 'latin1'),
      'is not valid UTF-8; save it as UTF-8 text (line 2)',
    ],
    ['deep nesting', `{"success":${'['.repeat(1_000_000)}`, 'is nested more than'],
    ['too many values', `{"success":[${'{},'.repeat(100_000)}`, 'has too many values'],
    ['too many bytes', `{"success":"${'x'.repeat(2 ** 25)}`, 'is larger than the limit'],
  ])('rejects %s', async (_, input, message) => {
    await expect(sent(input)).rejects.toMatchObject({ name: 'UsageError', message: expect.stringContaining(message) });
  });

  test('rejects long base64 padding in linear time, and quotes only its beginning', async () => {
    const input = `{"success":[{"delete":"${'='.repeat(1_000_000)}a"}]}`;
    await expect(sent(input, 'base64')).rejects.toThrow(/^the "delete" field "={40}…" is not valid base64/);
  });
});
