import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { credentials, Client } from '@grpc/grpc-js';
import { KvClient } from '@raft/kv';
import { grpcConnector } from '@raft/transport-grpc';
import { tcpConnector } from '@raft/transport-tcp';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { tokenLine } from '../../../apps/server/src/auth/tokens.js';
import { readFlags } from '../../../apps/server/src/flags/flags.js';
import { openCertificates } from '../../../apps/server/src/flags/tls-options.js';
import { startServer } from '../../../apps/server/src/node/compose.js';
import type { RunningServer } from '../../../apps/server/src/node/compose.js';
import { program, readOptions } from '../../../apps/server/src/node/options.js';
import type { ServerOptions } from '../../../apps/server/src/node/options.js';
import { run, start } from '../../process/support/programs.js';
import { makeAuthority } from '../../support/certificates.js';
import { freeBasePort } from '../../support/ports.js';
import { skipStalls } from '../../support/stall-free-clock.js';

skipStalls();

const token = 'a-token-for-the-application';
const authority = makeAuthority('ours');
const directory = mkdtempSync(join(tmpdir(), 'raft-tls-tokens-'));
const file = (name: string): string => join(directory, name);

const ca = ['--tls-ca', file('ca.pem')];
const identity = ['--tls-cert', file('node.pem'), '--tls-key', file('node.key')];
const clientTokens = ['--auth-tokens', file('tokens')];
const clusterToken = ['--cluster-token-file', file('cluster.token')];
const tokenMode = ['--tls-client-auth', 'token'];
const secured = [...ca, ...identity, ...tokenMode, ...clientTokens, ...clusterToken];

beforeAll(() => {
  const { cert, key } = authority.issue('1');
  const files = {
    'ca.pem': authority.ca,
    'bundle.pem': [authority.ca, ...rootCertificates.slice(0, 3)].join('\n'),
    'node.pem': cert,
    'node.key': key,
    'cluster.token': 'a-secret-that-all-nodes-share',
    tokens: tokenLine('app', 'write', token),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(file(name), text, { mode: 0o600 });
});
afterAll(() => rmSync(directory, { recursive: true }));

async function optionsOf(flags: readonly string[], id = '1', peers = '1=127.0.0.1:1'): Promise<ServerOptions> {
  const line = await readFlags(program, ['--id', id, '--peers', peers, ...flags], {}, '0');
  if (typeof line === 'string') throw new Error(`unexpected help or version output: ${line}`);
  return readOptions(line);
}

async function serve(flags: readonly string[], id: string, peers: string): Promise<RunningServer> {
  const options = await optionsOf([...flags, '--election-timeout', '300-600'], id, peers);
  const server = await startServer({ ...options, version: '0', logger: () => {}, onFatal: () => {} });
  onTestFinished(() => server.close());
  return server;
}

test.each([
  ['client tokens', [...identity, ...tokenMode, ...clusterToken], /requires client tokens.*add --auth-tokens/],
  ['a cluster token', [...identity, ...tokenMode, ...clientTokens], /requires a cluster token.*--cluster-token-file/],
  ['a required cluster token', [...secured, '--cluster-token-optional'], /cannot be combined with --cluster-token-o/],
  ['a certificate', [...ca, ...tokenMode, ...clientTokens, ...clusterToken], /add --tls-cert .* and --tls-key/],
  ['any TLS file', [...tokenMode, ...clientTokens, ...clusterToken], /requires a certificate; add --tls-cert/],
  [
    'a CA for mutual TLS',
    [...identity, ...clientTokens, ...clusterToken],
    /add --tls-ca .* or --tls-client-auth token/,
  ],
])('the server refuses to start without %s', async (_, flags, reason) => {
  await expect(optionsOf([...flags, '--insecure'])).rejects.toThrow(reason);
});

test.each([
  ['a public CA', ['--tls-ca', file('bundle.pem')], 1],
  ['a public CA and only client tokens', ['--tls-ca', file('bundle.pem'), ...clientTokens], 1],
  ['a public CA and both tokens', ['--tls-ca', file('bundle.pem'), ...clientTokens, ...clusterToken], 0],
  ['a private CA', ca, 0],
])('warns if mutual TLS does not protect the port: %s', async (_, flags, count) => {
  const log: string[] = [];
  const options = await optionsOf([...identity, ...flags, '--listen', '0.0.0.0:1']);
  await openCertificates(options, (_level, message) => void log.push(message));
  expect(log.filter((line) => line.includes('contains a public CA'))).toHaveLength(count);
});

test.for(['tcp', 'grpc'])('a cluster over %s works with a public certificate', async (transport, context) => {
  context.skip(spawnSync('openssl', ['version']).status !== 0, 'openssl is not installed');
  // Like one from a public CA, it allows only serverAuth, names no node ID, and is trusted without --tls-ca.
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30';
  const openssl = (args: string): unknown =>
    execFileSync('openssl', `${request} ${args}`.split(' '), { cwd: directory, stdio: 'pipe' });
  openssl('-subj /CN=root -keyout root.key -out root.pem');
  openssl(
    '-subj /CN=localhost -keyout public.key -out public.pem -CA root.pem -CAkey root.key -addext basicConstraints=CA:FALSE ' +
      '-addext extendedKeyUsage=serverAuth -addext subjectAltName=DNS:localhost',
  );
  const env = { NODE_EXTRA_CA_CERTS: file('root.pem') };
  const port = await freeBasePort();
  const cluster = ['--peers', `1=localhost:${port},2=localhost:${port + 1}`, '--transport', transport];
  const certificate = ['--tls-cert', file('public.pem'), '--tls-key', file('public.key')];
  const flags = [...cluster, ...certificate, ...tokenMode, ...clientTokens, ...clusterToken];
  const servers = ['1', '2'].map((id) => start('server', ['--id', id, ...flags], { env }));
  onTestFinished(async () => {
    for (const server of servers) server.kill('SIGKILL');
    await Promise.all(servers.map(({ ended }) => ended));
  });
  await Promise.all(servers.map((server) => server.says(/ready: serving reads/, 30_000)));

  const set = ['set', 'k', 'v', ...cluster];
  const [publicRoots, ownRoot, noToken, untrusted] = await Promise.all([
    run('client', [...set, '--tls'], { env: { ...env, RAFT_TOKEN: token } }),
    run('client', [...set, '--tls-ca', file('root.pem')], { env: { RAFT_TOKEN: token } }),
    run('client', [...set, '--tls'], { env }),
    run('client', ['status', ...cluster, '--tls'], { env: { RAFT_TOKEN: token } }),
  ]);
  for (const outcome of [publicRoots, ownRoot]) expect(outcome).toMatchObject({ code: 0, stderr: '' });
  expect(noToken.stderr).toContain('no token was sent');
  expect(untrusted.stdout + untrusted.stderr).toContain('its certificate is not signed by a trusted CA');
  for (const server of servers) expect(server.output()).not.toMatch(/ANYONE|will reject/);
});

test.each([
  ['tcp', tcpConnector],
  ['grpc', grpcConnector],
])('over %s, both tokens do not replace client certificates unless asked to', async (transport, connector) => {
  const address = `127.0.0.1:${await freeBasePort()}`;
  await serve([...ca, ...identity, ...clientTokens, ...clusterToken, '--transport', transport], '1', `1=${address}`);
  const client = new KvClient({ peers: [address], token, connector: connector({ tls: { ca: authority.ca } }) });
  onTestFinished(() => client.close());
  await expect(client.status(address)).rejects.toThrow('it requires a client certificate');
});

test('gRPC readiness follows the quorum, and needs no token', async () => {
  const port = await freeBasePort();
  const peers = `1=127.0.0.1:${port},2=127.0.0.1:${port + 1}`;
  await serve(secured, '1', peers);
  const options = { 'grpc.ssl_target_name_override': 'localhost', 'grpc.enable_http_proxy': 0 };
  const trust = credentials.createSsl(Buffer.from(authority.ca), null, null, { checkServerIdentity: () => undefined });
  const client = new Client(`127.0.0.1:${port}`, trust, options);
  onTestFinished(() => client.close());
  const isServing = (service: string): Promise<boolean> =>
    new Promise((resolve, reject) => {
      const request = Buffer.concat([Buffer.of(10, service.length), Buffer.from(service)]);
      const same = (bytes: Buffer): Buffer => bytes;
      client.makeUnaryRequest('/grpc.health.v1.Health/Check', same, same, request, (error, response) =>
        error ? reject(error) : resolve(response?.[1] === 1),
      );
    });

  expect([await isServing('readiness'), await isServing('kv.v1.KV')]).toEqual([false, true]);
  const second = await serve(secured, '2', peers);
  await expect.poll(() => isServing('readiness')).toBe(true);
  await second.close();
  await expect.poll(() => isServing('readiness')).toBe(false);
  expect(await isServing('kv.v1.KV')).toBe(true);
});
