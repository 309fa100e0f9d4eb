import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandRejectedError, structuredCodec, TimeoutError, UnknownOutcomeError } from '@raft/core';
import type { CallOptions } from '@raft/core';
import { toTypedJson } from '@raft/service/internal';
import { describe, expect, test } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { callWithLines } from '../src/commands/call-lines.js';
import type { Connection } from '../src/connection/connections.js';
import type { CommonOptions } from '../src/flags/options.js';
import { describeError, exitCodeOf } from '../src/output/exit-codes.js';

interface Setup {
  readonly batch?: number;
  readonly skip?: number;
  readonly signal?: AbortSignal;
  /** Runs before each call is applied, and may fail it. */
  onCall?(number: number, options: Required<CallOptions>, values: unknown[]): unknown;
}

/** Imports through a fake client. `error` is what `--output json` prints. */
async function run(input: string | Buffer, { batch = 2, skip = 0, signal, onCall }: Setup = {}) {
  const file = join(temporaryDirectory(), 'input');
  writeFileSync(file, input);
  const batches: unknown[][] = [];
  let calls = 0;
  const app = {
    async propose(command: Uint8Array, options: Required<CallOptions>) {
      const [, values] = structuredCodec<[string, unknown[]]>().decode(command);
      await onCall?.(++calls, options, values);
      batches.push(values);
      return Buffer.from('{}');
    },
  };
  const error = await callWithLines(
    { command: 'call-lines', name: 'insert', args: [], file, batch, skip },
    { app: () => app } as unknown as Connection,
    { output: 'text' } as CommonOptions,
    { stdout: expect.unreachable as never, warn: expect.unreachable, ...(signal && { interrupted: () => signal }) },
  ).then(
    () => undefined,
    (failure: Error) => JSON.parse(describeError(failure, exitCodeOf(failure)!, true)).error as unknown,
  );
  return { batches, error };
}

const text = '{"a":"é"}\n"日本"\n3\n';
const failing = (error: Error): Setup => ({ onCall: async (number) => number === 2 && Promise.reject(error) });
const usage = (message: string) => ({ exitCode: 2, message: expect.stringContaining(message) });

test.each<[string, string | Buffer]>([
  ['a clean file', text],
  ['CRLF', text.replaceAll('\n', '\r\n')],
  ['CR', text.replaceAll('\n', '\r')],
  ['blank lines and indentation', `\n${text.replaceAll('\n', ' \n\t\n  ')}`],
  ['no final line break', text.trimEnd()],
  ['a byte order mark on each line', `\ufeff${text.replaceAll('\n', '\n\ufeff')}`],
  ['UTF-16LE', Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('reads %s', async (_, input) => {
  expect(await run(input)).toEqual({ batches: [[{ a: 'é' }, '日本'], [3]], error: undefined });
});

test('accepts every number that keeps its digits', async () => {
  const { batches } = await run('[1.10,1E3,-0,0.0,6.02e+23,1234567890123456800,0.30000000000000004,5e-324]');
  expect(batches).toEqual([[[1.1, 1000, -0, 0, 6.02e23, 1234567890123456800, 0.1 + 0.2, 5e-324]]]);
});

test.each([
  ['0.10000000000000001', 0.1],
  ['19.989999999999998437', 19.99],
  ['-1.0000000000000001e+300', -1e300],
  // The exact value ends with a 5, which C rounds to even.
  ['8.0000152587890625', 8 + 2 ** -16],
  ['0.50000381469726562', 0.5 + 2 ** -18],
])('accepts %s as a longer spelling of %d', async (long, value) => {
  expect(await run(long)).toEqual({ batches: [[value]], error: undefined });
});

test('reads tokens that cross the slices of a long line', async () => {
  const item = Array.from({ length: 20_000 }, (_, at) => [at + 0.5, `"${at}`]);
  expect((await run(JSON.stringify(item))).batches).toEqual([[item]]);
});

test('ends a batch before it exceeds 1 MiB, and sends a larger line alone', async () => {
  const lines = [100_000, 100_000, 100_000, 100_000, 400_000, 1].map((length) => `"${'界'.repeat(length)}"\n`);
  const { batches } = await run(lines.join(''), { batch: 1000 });
  expect(batches.map(({ length }) => length)).toEqual([3, 1, 1, 1]);
});

test('an exported row with its own $types field comes back unchanged', async () => {
  const item = { key: 'k', row: { $types: { '/at': 'Date' }, at: 'soon' } };
  expect(await run(toTypedJson(item))).toEqual({ batches: [[item]], error: undefined });
});

describe('an invalid line', () => {
  const typed = (value: string, types: string): string => `{"v":${value},"$types":${types}}`;
  test.each([
    ['{"amount":12345678901234567.89}', 'would become 12345678901234568'],
    ['{"id":-9007199254740993}', 'too large for an exact number'],
    ['0.1234567890123456789', 'too precise for an exact number'],
    ['90071992547409.91', 'would become 90071992547409.9'],
    ['1152921504606846976', 'would become 1152921504606847000'],
    ['1e-999', 'would become 0'],
    ['1e999', 'would become Infinity'],
    ['{"a":1,"a":2}', 'has the field "a" twice'],
    ['{"key":', 'is not valid JSON'],
    ['{},', 'expected nothing after the value'],
    ['['.repeat(300), 'is nested more than'],
    [`[${typed('1', '{"/v":"Date"}')}]`, 'not a valid Date'],
    [`{"items":[${typed('1', '{}')}]}`, 'has "$types" below its top level'],
    [typed('1', '[]'), 'has "$types" that is not an object'],
    [typed('1', '{"/w":"Date"}'), 'does not exist'],
    [typed('{}', '{"/v/__proto__/x":"undefined"}'), 'does not exist'],
    [typed('1', '{"/v":"undefined"}'), 'is not empty'],
    [typed('"1.5"', '{"/v":"Decimal"}'), 'cannot restore the type "Decimal"'],
    [typed('"2001-02-30T00:00:00.000Z"', '{"/v":"Date"}'), 'not a valid Date'],
    [typed('""', '{"/v":"bigint"}'), 'not a valid bigint'],
    [typed('5', '{"/v":"number"}'), 'not a valid number'],
    [typed('"a?"', '{"/v":"Uint8Array"}'), 'not a valid Uint8Array'],
    [typed('[1,1]', '{"/v":"Set"}'), 'not a valid Set'],
    [typed('[[1,2,3]]', '{"/v":"Map"}'), 'not a valid Map'],
  ])('stops the import before its batch: %s', async (bad, why) => {
    const input = `1\n\n2\n3\n${bad}\n4`;
    const result = await run(input);
    expect(result).toMatchObject({ batches: [[1, 2]], error: { ...usage(why), skip: 3 } });
    expect(result.error).toMatchObject(usage('stopped (applied 2 lines; continue with --skip 3): line 5 '));
    expect(await run(input, { skip: 5 })).toEqual({ batches: [[4]], error: undefined });
  });
});

test.each<[string, string | Buffer, string]>([
  ['an empty file', '', 'the input is empty'],
  ['a blank file', '\ufeff\r\n \n', 'the input is empty'],
  ['Latin-1', Buffer.from('\n1\n"é"\n', 'latin1'), 'line 3 is not valid UTF-8'],
  ['UTF-16 without a byte order mark', Buffer.from('1\n', 'utf16le'), 'save it as UTF-8'],
  ['indented JSON', '[\n  1\n]\n', 'each line must be one JSON value'],
  ['an endless line', `"${'x'.repeat(2 ** 24)}`, 'line 1 is longer than the limit'],
  ['an endless array', `["${'x'.repeat(2 ** 24)}`, 'the line is an array'],
])('rejects %s', async (_, input, message) => {
  expect(await run(input)).toMatchObject({ batches: [], error: usage(message) });
});

test('accepts a --skip up to the last line', async () => {
  expect(await run('1\n2\n', { skip: 2 })).toEqual({ batches: [], error: undefined });
  expect((await run('1\n2\n', { skip: 3 })).error).toMatchObject(usage('--skip 3 is beyond the input'));
});

describe('a rejected batch', () => {
  const numbers = [1, 2, 3, 4, 5, 6, 7, 8, 9];
  const rejecting = (isBad: (values: unknown[]) => boolean, maybeDone = false): Setup => ({
    batch: 7,
    onCall: async (_number, _options, values) =>
      isBad(values) && Promise.reject(new CommandRejectedError('bad', { maybeDone })),
  });

  test.each(numbers)('is halved until only line %d is left, and the lines before it are applied once', async (bad) => {
    const { batches, error } = await run(
      numbers.join('\n'),
      rejecting((values) => values.includes(bad)),
    );
    expect(batches.flat()).toEqual(numbers.slice(0, bad - 1));
    expect(error).toMatchObject({ skip: bad - 1, message: expect.stringContaining(`stopped at line ${bad} (`) });
  });

  test('does not stop the import if its halves succeed', async () => {
    const result = await run(
      numbers.join('\n'),
      rejecting(({ length }) => length > 4),
    );
    expect(result).toEqual({
      batches: [
        [1, 2, 3, 4],
        [5, 6, 7],
        [8, 9],
      ],
      error: undefined,
    });
  });

  test('is not sent again if it may have changed the state', async () => {
    const result = await run(
      numbers.join('\n'),
      rejecting((values) => values.includes(7), true),
    );
    expect(result).toMatchObject({ batches: [], error: { message: expect.stringContaining('stopped at lines 1-7') } });
  });

  test('says that an array on the first line is one item', async () => {
    const { error } = await run(
      '[{"key":"a"},{"key":"b"}]',
      rejecting(() => true),
    );
    expect(error).toMatchObject({ message: expect.stringContaining('the line is an array') });
  });
});

describe('a failed call', () => {
  const input = [1, 2, 3, 4, 5].map((key) => `{"key":"${key}"}\n\n`).join('');
  const cause = { code: 'RAFT_DUPLICATE_KEY', table: 'users', key: '4' };
  test.each<[string, Error, object]>([
    [
      'a rejection',
      new CommandRejectedError(Object.assign(new Error('the key exists'), cause)),
      {
        exitCode: 1,
        cause,
        message:
          'stopped at lines 5-7, because of line 7 (applied 2 lines; continue with --skip 3): insert rejected the call: the key exists (RAFT_DUPLICATE_KEY)',
      },
    ],
    ['a timeout', new TimeoutError('no leader'), { exitCode: 1, code: 'RAFT_TIMEOUT' }],
    [
      'an unknown outcome',
      new UnknownOutcomeError('the connection closed'),
      {
        exitCode: 3,
        inDoubt: { first: 5, last: 7 },
        message: expect.stringMatching(/^lines 5-7 in doubt .*continue with --skip 7, and otherwise with --skip 3\)/),
      },
    ],
  ])('ends the import, which --skip continues: %s', async (_, failure, error) => {
    const first = await run(input, failing(failure));
    expect(first.error).toMatchObject({ ...error, skip: 3 });
    const second = await run(input, { skip: 3 });
    expect([...first.batches, ...second.batches]).toEqual((await run(input)).batches);
  });

  test('an interrupt finishes the call in flight, and starts no other', async () => {
    const interrupt = new AbortController();
    const result = await run(input, { signal: interrupt.signal, onCall: () => interrupt.abort() });
    expect(result).toMatchObject({ batches: { length: 1 }, error: { exitCode: 1, skip: 3 } });
  });

  test('an interrupt reports a call that does not finish as in doubt', async () => {
    const interrupt = new AbortController();
    const onCall: Setup['onCall'] = async (_, { signal }) => {
      interrupt.abort();
      await once(signal!, 'abort');
      throw new UnknownOutcomeError('aborted');
    };
    const { error } = await run(input, { signal: interrupt.signal, onCall });
    expect(error).toMatchObject({ exitCode: 3, skip: 0, inDoubt: { first: 1, last: 3 } });
  });
});
