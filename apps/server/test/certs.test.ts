import { spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openTlsFiles } from '@raft/cli/internal';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';
import { makeCertificates } from '../src/certs/make.js';

let folder: string;
let directory: string;

beforeEach(() => {
  folder = temporaryDirectory();
  directory = join(folder, 'certs');
});

const make = async (nodes: Readonly<Record<string, string>>, clients: readonly string[] = []): Promise<string[]> =>
  makeCertificates({ directory, nodes: new Map(Object.entries(nodes)), clients, days: 30 });

describe('raft-server certs', () => {
  test('creates certificates that servers and clients accept', async () => {
    const lines = await make({ 1: 'host-1', 2: '2001:db8::7' }, ['alice']);
    expect(lines.map((line) => line.replaceAll(`${directory}/`, '').replace(/ until .*/, ''))).toEqual([
      'created ca.pem, ca.key: CA, valid',
      'created node-1.pem, node-1.key: node 1, valid',
      'created node-2.pem, node-2.key: node 2, valid',
      'created alice.pem, alice.key: client, valid',
    ]);
    const file = (name: string): { name: string; path: string } => ({ name, path: join(directory, name) });
    const node = { ca: file('ca.pem'), cert: file('node-2.pem'), key: file('node-2.key') };
    expect((await openTlsFiles(node, { nodeId: '2' })).describeRisks('2001:db8::7')).toEqual([]);
    const names = new X509Certificate(await readFile(node.cert.path)).subjectAltName;
    expect(names).toBe(
      'DNS:2, IP Address:2001:DB8:0:0:0:0:0:7, DNS:localhost, IP Address:127.0.0.1, IP Address:0:0:0:0:0:0:0:1',
    );
    const client = { ca: node.ca, cert: file('alice.pem'), key: file('alice.key') };
    await openTlsFiles(client);
    await expect(openTlsFiles(client, { nodeId: 'alice' })).rejects.toThrow(/it is for clients only/);
  });

  test('rejects an expired certificate', async () => {
    await make({ 1: 'host-1' });
    const later = Date.now() + 31 * 86_400_000;
    vi.spyOn(Date, 'now').mockReturnValue(later);
    await expect(make({ 1: 'host-1' })).rejects.toThrow(
      /node-1.pem expired on .*; to generate a new certificate, remove this file and \S+$/,
    );
    vi.restoreAllMocks();
  });

  test.each<[string, string, (text: string, nodeKey: string) => string | Buffer, RegExp]>([
    ['ca.pem', 'in UTF-16', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le'), /created \S+node-2.pem/],
    ['ca.key', 'with CR line endings', (text) => text.replaceAll('\n', '\r'), /created \S+node-2.pem/],
    ['ca.pem', 'that is empty', () => '', /ca.pem does not contain a PEM certificate \(it is empty\)/],
    ['ca.key', 'that is truncated', (text) => text.slice(0, 99), /ca.key: the private key is truncated/],
    ['ca.key', 'that is oversized', (text) => text.repeat(9999), /ca.key is larger than 1 MiB/],
    ['ca.key', 'of another certificate', (_, nodeKey) => nodeKey, /ca.key does not match \S+ca.pem/],
  ])('uses or explains a %s %s', async (name, _, change, result) => {
    await make({ 1: 'host-1' });
    const read = async (file: string): Promise<string> => readFile(join(directory, file), 'utf8');
    await writeFile(join(directory, name), change(await read(name), await read('node-1.key')));
    expect(String(await make({ 2: 'host-2' }).catch((error: unknown) => error))).toMatch(result);
  });

  test('makes keys readable only by their owner', async () => {
    await make({ 1: 'host-1' }, ['client']);
    for (const name of await readdir(directory)) {
      const mode = (await stat(join(directory, name))).mode & 0o777;
      expect({ name, mode }).toEqual({ name, mode: name.endsWith('.key') ? 0o600 : 0o644 });
    }
  });

  test('adds certificates on a second run without changing existing files', async () => {
    await make({ 1: 'host-1' });
    const texts = async (): Promise<Map<string, string>> =>
      new Map(
        await Promise.all(
          (await readdir(directory)).map(
            async (name) => [name, await readFile(join(directory, name), 'utf8')] as const,
          ),
        ),
      );
    const before = await texts();
    expect((await make({ 1: 'host-1', 4: 'host-4' })).map((line) => line.split(' ')[0])).toEqual([
      'kept',
      'kept',
      'created',
    ]);
    const after = await texts();
    expect([...after.keys()].toSorted()).toEqual([
      'ca.key',
      'ca.pem',
      'node-1.key',
      'node-1.pem',
      'node-4.key',
      'node-4.pem',
    ]);
    expect([...before].filter(([name, text]) => after.get(name) !== text)).toEqual([]);

    await expect(make({ 1: 'host-9' })).rejects.toThrow(
      /node-1.pem already exists and is not valid for host-9; to generate a new certificate, remove this file and \S+/,
    );
    await rm(join(directory, 'node-4.pem'));
    await expect(make({ 4: 'host-4' })).rejects.toThrow(
      /node-4.key already exists without its matching key or certificate; remove it/,
    );
  });

  test('reports a directory that cannot be created', async (context) => {
    if (!existsSync('/proc/self')) context.skip('needs /proc, where directories cannot be created');
    directory = '/proc/none/certs';
    await expect(make({ 1: 'host-1' })).rejects.toThrow(/^cannot create \/proc\/none\/certs \(E\w+\); choose another/);
  });

  test('creates certificates that openssl verifies', async (context) => {
    if (spawnSync('openssl', ['version']).status !== 0) context.skip('needs openssl');
    await make({ 1: 'host-1' }, ['client']);
    const verify = (...args: string[]): string =>
      spawnSync('openssl', ['verify', '-x509_strict', '-CAfile', 'ca.pem', ...args], {
        cwd: directory,
        encoding: 'utf8',
      }).stdout;
    expect(verify('-purpose', 'sslserver', '-verify_hostname', 'host-1', 'node-1.pem')).toBe('node-1.pem: OK\n');
    expect(verify('-purpose', 'sslclient', 'node-1.pem', 'client.pem')).toBe('node-1.pem: OK\nclient.pem: OK\n');
    expect(verify('-purpose', 'sslserver', 'client.pem')).not.toContain('OK');
  });
});
