import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { tokenLine } from '../../../apps/server/src/auth/tokens.js';
import { run, start } from '../../process/support/programs.js';
import type { Outcome, ProgramName } from '../../process/support/programs.js';
import { freeBasePort } from '../../support/ports.js';

/**
 * Secrets that must never appear in any output. Each is a single word, so it is found even if a command splits its
 * input.
 */
const secrets = {
  cluster: 'cluster-SECRET-5f1c9a7e3b',
  admin: 'admin-SECRET-0b8d6e2f41',
  reader: 'reader-SECRET-77c2d9a015',
  unknown: 'unknown-SECRET-e94b3f6d28',
};

let directory: string;
const file = (name: string): string => join(directory, name);

beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-secrets-'));
  writeFileSync(file('cluster'), secrets.cluster, { mode: 0o600 });
  writeFileSync(
    file('tokens'),
    `${tokenLine('a', 'admin', secrets.admin)}\n${tokenLine('r', 'read', secrets.reader)}\n`,
  );
  writeFileSync(file('not-hashed'), `a admin ${secrets.admin}\n`);
  writeFileSync(file('config'), `cluster-token: ${secrets.cluster}\n`);
  writeFileSync(file('admin'), `${secrets.admin}\n`, { mode: 0o600 });
  writeFileSync(file('two-words'), `${secrets.admin} ${secrets.reader}\n`);
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Runs a command that is expected to fail with `says`, and returns its output. */
async function failure(
  name: ProgramName,
  args: readonly string[],
  says: RegExp,
  env: Readonly<Record<string, string>> = {},
): Promise<string> {
  const { code, stdout, stderr }: Outcome = await run(name, args, { env });
  expect([args, code, stdout + stderr]).toEqual([args, expect.any(Number), expect.stringMatching(says)]);
  expect(code).not.toBe(0);
  return stdout + stderr;
}

function expectNoSecretIn(...written: readonly string[]): void {
  for (const secret of Object.values(secrets)) expect(written.join('\n')).not.toContain(secret);
}

test.each(['tcp', 'grpc'])('no secret appears in server or client output over %s', async (transport) => {
  const port = await freeBasePort();
  const client = ['--peers', `127.0.0.1:${port}`, '--transport', transport];
  const server = ['--id', '1', '--peers', `1=127.0.0.1:${port}`, '--transport', transport, '--log-level', 'debug'];
  const secured = [...server, '--cluster-token-file', file('cluster'), '--auth-tokens', file('tokens')];
  const running = start('server', [...secured, '--http', `127.0.0.1:${port + 1}`]);
  const written: string[] = [];
  try {
    await running.says(/leader in term/);
    const set = await run('client', ['set', 'k', 'v', ...client, '--token-file', file('admin')]);
    expect(set).toMatchObject({ code: 0, stderr: '' });
    const ask = async (says: RegExp, env: Readonly<Record<string, string>>): Promise<string> =>
      failure('client', ['set', 'k', 'v', ...client], says, env);
    const page = async (token: string): Promise<string> =>
      (await fetch(`http://127.0.0.1:${port + 1}/status`, { headers: { authorization: `Bearer ${token}` } })).text();
    expect(await page(secrets.reader)).toContain('"role":"leader"');
    written.push(
      ...(await Promise.all([
        ask(/RAFT_UNAUTHENTICATED/, { RAFT_TOKEN: secrets.unknown, RAFT_OUTPUT: 'json' }),
        ask(/the read role, but writing requires the write role/, { RAFT_TOKEN: secrets.reader }),
        failure('server', secured, /is already in use/),
        page(secrets.reader),
        page(secrets.unknown),
      ])),
    );
  } finally {
    running.kill('SIGTERM');
  }
  const { code, stdout, stderr } = await running.ended;
  expect([code, stderr]).toEqual([0, expect.stringMatching(/refused a request/)]);
  expectNoSecretIn(stdout, stderr, ...written);
});

test('no secret appears in errors when it is passed in the wrong place', async () => {
  const get = ['get', 'k', '--peers', '127.0.0.1:1', '--timeout', '300'];
  const server = ['--id', '1', '--peers', `1=127.0.0.1:${await freeBasePort()}`];
  const tls = ['ca', 'cert', 'key'].flatMap((part) => [`--tls-${part}`, file('admin')]);
  const config = ['--config', file('config')];
  const key = `-----BEGIN PRIVATE KEY-----\n${secrets.cluster}\n-----END PRIVATE KEY-----\n`;
  await run('server', ['certs', '--peers', '1=127.0.0.1:1', '--out', file('certs')]);
  const pem = { RAFT_TLS_CA: file('certs/ca.pem'), RAFT_TLS_CERT: file('certs/node-1.pem') };
  const written = await Promise.all([
    failure('client', get, /no server is reachable/, { RAFT_TOKEN: secrets.admin }),
    failure('client', [...get, '--token', secrets.admin], /would expose the secret/),
    failure('client', [...get, '--token-file', secrets.admin], /: file does not exist/),
    failure('client', [...get, '--token-file', file('two-words')], /does not contain a valid token/),
    failure('client', get, /does not contain a valid token/, { RAFT_TOKEN: `${secrets.admin} ${secrets.reader}` }),
    failure('server', [...server, `--cluster-token=${secrets.cluster}`], /would expose the secret/),
    failure('server', [...server, '--cluster-token-file', secrets.cluster], /does not exist/),
    failure('server', [...server, '--auth-tokens', secrets.admin], /does not exist/),
    failure('server', [...server, '--auth-tokens', file('not-hashed')], /line 1 is invalid/),
    failure('server', [...server, ...config], /unknown option cluster-token/),
    failure('server', [...server, ...tls], /--tls-/),
    failure('client', [...get, ...tls], /--tls-/),
    failure('server', server, /RAFT_TLS_KEY is not the path of a readable file/, { ...pem, RAFT_TLS_KEY: key }),
    failure('client', get, /RAFT_TLS_KEY is not the path of a readable file/, { ...pem, RAFT_TLS_KEY: key }),
  ]);
  expectNoSecretIn(...written);
});

test('the cluster token is not revealed to a server that is not a Raft node', async () => {
  const heard: Buffer[] = [];
  const remote = createServer((socket) => {
    socket
      .on('error', () => {})
      .on('data', (bytes: Buffer) => {
        heard.push(bytes);
        socket.destroy();
      });
  });
  await new Promise<void>((resolve) => void remote.listen(0, '127.0.0.1', resolve));
  const peers = `1=127.0.0.1:${await freeBasePort()},2=127.0.0.1:${(remote.address() as AddressInfo).port}`;
  const node = start('server', ['--id', '1', '--peers', peers, '--transport', 'tcp'], {
    env: { RAFT_CLUSTER_TOKEN: secrets.cluster },
  });
  await node.says(/cannot reach peer 2/);
  node.kill('SIGTERM');
  await node.ended;
  remote.close();
  const all = Buffer.concat(heard).toString('latin1');
  expect(all).toContain('raft');
  expect(all).not.toContain(secrets.cluster);
});
