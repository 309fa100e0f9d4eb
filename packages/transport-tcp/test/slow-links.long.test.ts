import { afterEach, beforeEach, expect, test } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { until } from '../../../tests/support/until.js';
import { inbox, numbered, pattern, withData } from '../../testkit/src/transport-suite/world.js';
import { startLink } from '../../../tests/support/link.js';
import type { Link } from '../../../tests/support/link.js';
import { logBook } from './support/raw.js';
import type { LogBook } from './support/raw.js';
import { tcpWorld } from './support/world.js';
import type { TcpWorld } from './support/world.js';

skipStalls();

const megabyte = 1_000_000;
/** These timeouts are shorter than the time it takes to transfer a megabyte. */
const limits = { peerTimeoutMs: 600, silenceTimeoutMs: 600 };
let world: TcpWorld;
let log: LogBook;
let link: Link | undefined;
beforeEach(() => {
  world = tcpWorld();
  log = logBook();
});
afterEach(async () => {
  await world.dispose();
  await link?.close();
});

test('slowly arriving data keeps peer and client connections alive in both directions', async () => {
  const b = await world.start({ nodeId: '2', limits, onCall: (call) => call.respond(call.payload) });
  link = await startLink({ target: b.address, roundTripMs: 20, bitsPerSecond: 8_000_000 });
  const a = await world.start({ nodeId: '1', limits, logger: log.logger });
  const box = inbox();
  b.transport.attach('g', box);
  a.transport.setPeers('g', new Map([['2', link.address]]));
  await until(() => a.transport.stats().peers['2']?.connected === true, 'they are connected');
  a.transport.send('g', [withData('1', '2', 1, pattern(megabyte, 1)), numbered('1', '2', 2)]);
  const channel = world.connector({ limits }).connect(link.address);
  expect(await channel.request(pattern(megabyte, 2), { timeoutMs: 60_000 })).toHaveLength(megabyte);
  await until(() => box.messages.length === 2, 'both arrive');
  // The small message was not delayed by the large one.
  expect(box.messages.map(({ type }) => type)).toEqual(['requestVoteResponse', 'appendEntries']);
  expect(log.at('warn')).toEqual([]);
});

test('receivingTimeoutMs extends the deadline while a response is arriving', async () => {
  const b = await world.start({ nodeId: '2', onCall: (call) => call.respond(pattern(megabyte, 1)) });
  link = await startLink({ target: b.address, bitsPerSecond: 8_000_000 });
  const channel = world.connector().connect(link.address);
  const response = await channel.request(pattern(1, 1), { timeoutMs: 400, receivingTimeoutMs: 60_000 });
  expect(response).toHaveLength(megabyte);
  await expect(channel.request(pattern(1, 1), { timeoutMs: 400 })).rejects.toMatchObject({ code: 'RAFT_TIMEOUT' });
});
