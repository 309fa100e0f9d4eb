import { readdir } from 'node:fs/promises';
import { expect, it, vi } from 'vitest';
import { joinCluster } from '../src/index.js';
import type { JoinOptions } from '../src/index.js';
import { resolveOptions } from '../src/options.js';
import { clusterToken, freePeers, start, temporaryDirectory } from './support.js';

/** This is a loopback address, but not literally, so it counts as a network address. */
const listen = '127.1:7001';
const member = { id: '1', peers: `1=${listen}` };
const open = /^cannot listen on 127\.1:7001: anyone .* set clusterToken/;

it.each<[string, JoinOptions, RegExp]>([
  ['peers without a token', { ...member, clusterToken: undefined, tls: false }, open],
  ['discover without a token', { discover: listen, listen, clusterToken: undefined }, open],
  ['a thread without a token', { ...member, thread: true }, open],
  ['an empty token', { ...member, clusterToken: '' }, /^invalid clusterToken/],
  ['insecure as a string', { ...member, insecure: 'false' as never }, /^invalid insecure/],
  ['a token without discover', { discover: undefined, clusterToken }, /^clusterToken requires discover or peers/],
  ['tls without discover', { discover: undefined, tls: {} }, /^tls requires discover or peers/],
  ['an empty discover', { discover: '', clusterToken }, /discover/],
  ['empty peers', { id: '1', peers: '', clusterToken }, /peers/],
])('refuses %s before writing anything', async (_, options, message) => {
  const directory = await temporaryDirectory();
  await expect(joinCluster({ directory, ...options })).rejects.toThrow(message);
  expect(await readdir(directory)).toEqual([]);
});

it('refuses the default listen address of discover without a token', () => {
  expect(() => resolveOptions({ discover: '127.0.0.1:7001', ephemeral: true })).toThrow('cannot listen on');
});

it('refuses a shared worker when it starts, and not when it takes over', async () => {
  const port = (await freePeers(1))['1']!.split(':')[1];
  const options = { id: '1', peers: `1=127.1:${port}`, directory: await temporaryDirectory(), shared: true };
  await start({ ...options, insecure: true });
  await expect(start(options)).rejects.toThrow('cannot listen on');
  await expect(start({ ...options, tls: { ca: 'none' } })).rejects.toThrow('invalid tls option');
  await expect(start({ ...options, clusterToken, clientTokens: { read: '' } })).rejects.toThrow('invalid clientTokens');
});

it.each<[JoinOptions, number]>([
  [{ clusterToken }, 0],
  [{ insecure: true }, 0],
  [{ listen: '127.0.0.1:7001' }, 0],
  [{ clusterToken, insecure: true }, 1],
])('with %j, logs %i warnings about an unprotected port', (given, warnings) => {
  const logger = vi.fn();
  resolveOptions({ ...member, directory: 'unused', logger, ...given });
  expect(logger.mock.calls.filter((call) => call[2]?.event === 'unprotected_port')).toHaveLength(warnings);
});

it('admits a peer without the token during its rollout', async () => {
  const peers = await freePeers(2);
  const common = { peers, electionTimeoutMs: { min: 300, max: 600 } };
  const [{ kv }] = await Promise.all([
    start({ ...common, id: '1', clusterToken, insecure: true }),
    start({ ...common, id: '2' }),
  ]);
  await kv.set('key', 'value', { timeoutMs: 20_000 });
  expect(await kv.get('key', { timeoutMs: 20_000 })).toBeDefined();
});
