import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { certify } from '../../../tests/support/pki.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { readFlags } from '../src/flags/flags.js';
import { startServer } from '../src/node/compose.js';
import type { RunningServer } from '../src/node/compose.js';
import { program, readOptions } from '../src/node/options.js';

const root = certify({ name: 'root', isCa: true, days: [-1, 30] });
const node = certify({ issuer: root, names: ['DNS:1', 'IP:127.0.0.1'] });
const otherCa = certify({ name: 'other', isCa: true }).cert;
const gauge = 'raft_tls_certificate_expiry_timestamp_seconds';

let directory: string;
let port: number;
let log: string[];
let server: RunningServer | undefined;

beforeEach(async () => {
  directory = temporaryDirectory();
  port = await freeBasePort();
  log = [];
});
afterEach(async () => {
  vi.restoreAllMocks();
  await stop();
});

async function stop(): Promise<void> {
  await server?.close();
  server = undefined;
}

async function tlsFlags(ca: string): Promise<string[]> {
  const flags = Object.entries({ ca, cert: node.cert, key: node.key }).map(async ([part, text]) => {
    await writeFile(join(directory, part), text, { mode: 0o600 });
    return `--tls-${part}=${join(directory, part)}`;
  });
  return Promise.all(flags);
}

async function start(nodes: number, flags: readonly string[]): Promise<void> {
  const peers = Array.from({ length: nodes }, (_, at) => `${at + 1}=127.0.0.1:${port + at}`).join(',');
  const own = ['--id=1', `--peers=${peers}`, '--http=127.0.0.1:0'];
  const storage = ['--storage=simplefile', `--data=${join(directory, 'data')}`];
  const given = await readFlags(program, [...own, ...storage, ...flags], {}, '0');
  if (typeof given === 'string') throw new Error(`unexpected help or version output: ${given}`);
  const logger = (level: string, message: string): void => void log.push(`${level} ${message}`);
  server = await startServer({ ...readOptions(given), version: '0', logger, onFatal: () => {} });
}

const get = async (path: string): Promise<Response> => fetch(`http://${server?.http}${path}`);
const warning = expect.stringMatching(/^warn peers with the same CA will reject this node: .* is not trusted by/);

test('a new node with peers does not start with a certificate that its own CA file rejects', async () => {
  await expect(start(2, await tlsFlags(otherCa))).rejects.toThrow(/^--tls-cert \S+ is not trusted by --tls-ca /);
});

test('a node without peers starts with different CAs for itself and its clients', async () => {
  await start(1, await tlsFlags(otherCa));
  expect(log).toContainEqual(warning);
});

test('a node that has run before starts while its peers may already trust a new CA', async () => {
  await start(2, await tlsFlags(root.cert));
  await stop();
  await start(2, await tlsFlags(otherCa));
  expect(log).toContainEqual(warning);
});

test.each([
  [[], 503],
  [['--tls-optional'], 200],
])('with %j, an expired CA is exported and logged, and /readyz returns %i', async (flags, status) => {
  await start(1, [...(await tlsFlags(root.cert)), ...flags]);
  await vi.waitFor(async () => expect((await get('/readyz')).status).toBe(200));
  expect(await (await get('/metrics')).text()).toContain(`\n${gauge} ${root.expiresAt / 1000}\n`);

  vi.spyOn(Date, 'now').mockReturnValue(root.expiresAt + 1000);
  await expect.poll(async () => [(await get('/readyz')).status, (await get('/healthz')).status]).toEqual([status, 200]);
  await vi.waitFor(() => expect(log).toContainEqual(expect.stringMatching(/^error --tls-ca \S+ expired on/)));
});

test('a node without TLS does not export the expiry', async () => {
  await start(1, []);
  const metrics = await (await get('/metrics')).text();
  expect([metrics.includes('raft_term'), metrics.includes(gauge)]).toEqual([true, false]);
});
