import { readFileSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { defineStateMachine, structuredCodec } from '../../src/index.js';
import type { Codec } from '../../src/index.js';
import { calls, definition } from './recorded-definition.js';

/** The recorded commands, results and final snapshot, in base64. */
type Recording = { log: string[]; results: string[]; snapshot: string };
const { json, v8 } = JSON.parse(readFileSync(new URL('recorded.json', import.meta.url), 'utf8')) as {
  json: Recording;
  v8: Recording;
};

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
const make = (codec?: Codec<unknown>) => defineStateMachine({ ...definition, ...(codec && { codec }) })();
type Machine = ReturnType<typeof make>;

async function replay(machine: Machine, log: string[]): Promise<Uint8Array[]> {
  const commands = log.map((text) => machine.codec.decode(Buffer.from(text, 'base64')));
  const results = await machine.apply(commands.map((command, i) => ({ index: i + 1, term: 1, command })));
  return results.map((result) => machine.resultCodec!.encode(result));
}

async function restore(machine: Machine, snapshot: string): Promise<Machine> {
  await machine.restore(
    (async function* () {
      yield Buffer.from(snapshot, 'base64');
    })(),
  );
  return machine;
}

async function snapshotOf(machine: Machine): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of machine.snapshot()) chunks.push(chunk);
  return Buffer.concat(chunks);
}

test('commands are encoded as in the recording, so that older nodes can apply them', () => {
  expect(calls.map((call) => base64(make().codec.encode(call)))).toEqual(json.log);
});

test.for([
  { name: 'without a codec', codec: undefined },
  { name: 'after switching to structuredCodec', codec: structuredCodec() },
])('a recorded log and snapshot give the recorded state $name', async ({ codec }) => {
  const machine = make(codec);
  expect((await replay(machine, json.log)).map(base64)).toEqual(json.results);
  expect(base64(await snapshotOf(machine))).toBe(json.snapshot);
  expect(base64(await snapshotOf(await restore(make(codec), json.snapshot)))).toBe(json.snapshot);
});

test('a log and snapshot recorded with node:v8 give the recorded state', async () => {
  const codec = { encode: serialize, decode: deserialize };
  // The bytes that node:v8 writes depend on the version of Node.js.
  const decoded = (text: string): unknown => deserialize(Buffer.from(text, 'base64'));
  const machine = make(codec);
  expect((await replay(machine, v8.log)).map((bytes) => deserialize(bytes))).toEqual(v8.results.map(decoded));
  expect(deserialize(await snapshotOf(machine))).toEqual(decoded(v8.snapshot));
  expect(deserialize(await snapshotOf(await restore(make(codec), v8.snapshot)))).toEqual(decoded(v8.snapshot));
});
