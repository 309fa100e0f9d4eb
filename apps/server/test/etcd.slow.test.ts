import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { post } from '../../../packages/etcd/test/port-support.js';
import { run, start } from '../../../tests/process/support/programs.js';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { freeBasePort } from '../../../tests/support/ports.js';
import { tokenLine } from '../src/auth/tokens.js';

it("protects the etcd port with the main port's certificates and tokens, and lists every member's URL", async () => {
  const directory = temporaryDirectory();
  const file = async (name: string, text: string): Promise<string> => {
    await writeFile(join(directory, name), text, { mode: 0o600 });
    return join(directory, name);
  };
  const port = await freeBasePort();
  const authority = makeAuthority('ca');
  const token = 'a-token-that-is-long-enough-for-the-server';
  const shared = [
    ...['--peers', `1=127.0.0.1:${port},2=127.0.0.1:${port + 1}`, '--transport', 'tcp'],
    ...[
      '--auth-tokens',
      await file('tokens', tokenLine('app', 'write', token)),
      '--tls-ca',
      await file('ca', authority.ca),
    ],
    ...['--config', await file('config.json', JSON.stringify({ 'etcd-listen': '127.0.0.1:0' }))],
  ];
  const servers = await Promise.all(
    ['1', '2'].map(async (id) => {
      const { cert, key } = authority.issue(id);
      const own = ['--id', id, '--tls-cert', await file(`${id}.crt`, cert), '--tls-key', await file(`${id}.key`, key)];
      return start('server', [...shared, ...own]);
    }),
  );
  onTestFinished(() => servers.forEach((server) => server.kill('SIGKILL')));
  await Promise.all(servers.map(async (server) => server.says(/"event":"ready"/)));
  const urls = servers.map((server) => /"etcd":"(https:[^"]+)"/.exec(server.output())![1]!);

  const certificate = authority.issue('client');
  const headers = { authorization: token };
  for (const url of urls) {
    const put = async (options: object) => post({ url }, '/v3/kv/put', { key: 'aw==' }, options);
    // A write fails while there is no leader, and a stall of the machine can cause an election.
    await expect.poll(async () => put({ ...certificate, headers })).toMatchObject({ status: 200 });
    expect(await put(certificate)).toMatchObject({ status: 400 });
    await expect(put({ ca: authority.ca, headers })).rejects.toThrow(/certificate required|hang up|ECONNRESET/);
    // A member that takes more than 500 ms to report its URL is listed without one.
    const list = async () => post({ url }, '/v3/cluster/member/list', {}, { ...certificate, headers });
    await expect
      .poll(async () => (await list()).body['members'])
      .toMatchObject(
        urls.map((each, at) => ({
          name: `${at + 1}`,
          peerURLs: [`https://127.0.0.1:${port + at}`],
          clientURLs: [each],
        })),
      );
    // The log has started from the clock, so no later cluster reuses this lease ID.
    const { body } = await post({ url }, '/v3/lease/grant', { TTL: 60 }, { ...certificate, headers });
    expect(Number(body['ID'])).toBeGreaterThan(1e15);
  }

  const taken = urls[0]!.replace('https://', '');
  const other = await run('server', ['--id', '1', '--peers', `1=127.0.0.1:${port + 2}`, '--etcd-listen', taken]);
  expect(other).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`--etcd-listen ${taken} is already in use`) as string,
  });

  for (const server of servers) {
    server.kill('SIGTERM');
    expect(await server.ended).toMatchObject({ code: 0 });
  }
});
