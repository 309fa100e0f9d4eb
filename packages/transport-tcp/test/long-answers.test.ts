import { decodeReplies, encodeCalls } from '@raft/proto';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { pattern, until } from '../../testkit/src/transport-suite/world.js';
import { virtualClock } from '../../transport-memory/test/support/virtual-clock.js';
import type { VirtualClock } from '../../transport-memory/test/support/virtual-clock.js';
import { FrameKind } from '../src/frame.js';
import { frame, helloFrame, rawConnect } from './support/raw.js';
import type { Raw } from './support/raw.js';
import { tcpWorld } from './support/world.js';
import type { TcpWorld } from './support/world.js';

const MiB = 1024 * 1024;
const answer = pattern(MiB / 4, 1);

let world: TcpWorld;
/** The server's time stands still, so that silent clients get only what it gives at once. */
let clock: VirtualClock;
let address: string;
let made: number;
let raws: Raw[];

beforeEach(async () => {
  [world, clock, made, raws] = [tcpWorld(), virtualClock(), 0, []];
  ({ address } = await world.start({
    nodeId: '1',
    clock,
    onCall(call) {
      if (call.payload.length > 0) return call.respond(call.payload);
      call.whenRoom!(answer.length, () => {
        made += 1;
        call.respond(answer);
      });
    },
  }));
});
afterEach(async () => {
  for (const { socket } of raws) socket.destroy();
  await world.dispose();
});

/** Sends one batch and nothing more, as a client that never reads does, and as those of the first release do. */
async function silentClient(payloads: Uint8Array[]): Promise<Raw> {
  const client = await rawConnect(address);
  raws.push(client);
  const calls = encodeCalls(payloads.map((payload, id) => ({ id, payload })));
  client.send(helloFrame({ kind: 'client', nodeId: '', targetId: '' }), frame(FrameKind.calls, calls));
  return client;
}

const longCalls = (count: number) => Array.from({ length: count }, () => new Uint8Array(0));
const framesOf = ({ frames }: Raw) =>
  frames.filter(({ kind }) => kind === FrameKind.replies).map(({ payload }) => decodeReplies(payload));
const received = () => raws.flatMap(framesOf).flat().length;

/** Ten clients that ask for 4 MiB each. They get one answer each, and 8 MiB together. */
async function silentCrowd(): Promise<void> {
  for (let clients = 0; clients < 10; clients++) await silentClient(longCalls(16));
  await settled(10 + 32);
}

/** Waits for so many answers, and for a further round trip in which no more are made. */
async function settled(answers: number): Promise<void> {
  await until(() => received() >= answers, `${answers} answers`);
  await world.connector().connect(address).request(Uint8Array.of(1));
  expect(made).toBe(answers);
}

test('silent clients share 16 MiB of long answers a second, until each has all', async () => {
  await silentCrowd();
  clock.advance(245);
  await settled(10 + 32 + 16);
  await until(() => (clock.advance(10), received() === 160), 'all answers');
});

test('a client that reads does not wait behind silent ones', async () => {
  await silentCrowd();
  const channel = world.connector().connect(address);
  const answers = await Promise.all(longCalls(64).map((call) => channel.request(call, { timeoutMs: 4000 })));
  expect(answers.filter((each) => Buffer.compare(each, answer) === 0)).toHaveLength(64);
});

test('a silent client alone does not wait, however much it asks for', async () => {
  await silentClient(longCalls(200));
  await settled(200);
});

test('an answer of 32 KiB has a frame of its own, in its place among the short ones', async () => {
  const payloads = [1, 2, 32_768, 3, 32_767, 4, 40_000, 50_000].map((bytes) => pattern(bytes, bytes));
  const client = await silentClient(payloads);
  await until(() => received() === payloads.length, 'all answers');
  expect(framesOf(client).map((replies) => replies.map(({ id }) => id))).toEqual([[0, 1], [2], [3, 4, 5], [6], [7]]);
  for (const { id, payload } of framesOf(client).flat()) expect(Buffer.compare(payload!, payloads[id]!)).toBe(0);
});
