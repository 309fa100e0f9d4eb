import { chmodSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeOpenFile, openTlsFiles, readTlsFlags } from '@raft/cli';
import type { TlsFileNames } from '@raft/cli';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { makeAuthority } from '../../../tests/support/certificates.js';
import type { Certificate } from '../../../tests/support/certificates.js';

const authority = makeAuthority('ours');
const node = authority.issue('1', ['1', 'host-1']);
let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raft-tls-'));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true, force: true });
});

/** Writes the files, and names them as the flags of a server do. */
function written({ ca, cert, key }: Certificate, folder = ''): TlsFileNames {
  const named = (part: string, text: string): TlsFileNames['ca'] => {
    const path = join(directory, folder, `${part}.pem`);
    writeFileSync(path, text, { mode: 0o600 });
    return { name: `--tls-${part}`, path };
  };
  return { ca: named('ca', ca), cert: named('cert', cert), key: named('key', key) };
}

describe('certificates from files', () => {
  test('all three flags are given, or none', () => {
    expect(readTlsFlags(() => undefined)).toBeUndefined();
    const only = (flag: string) => (asked: string) => (asked === flag ? { name: `--${flag}`, path: 'x' } : undefined);
    expect(() => readTlsFlags(only('tls-key'))).toThrow(
      "--tls-key alone is no TLS: add --tls-ca with the certificate of your authority and --tls-cert with this side's certificate",
    );
  });

  test.each<[string, Partial<Certificate>, RegExp]>([
    ['no certificate', { cert: 'nonsense' }, /^--tls-cert \S+cert.pem has no certificate in PEM: give a file with /],
    ['the key in its place', { cert: node.key }, /^--tls-cert \S+cert.pem has no certificate in PEM: /],
    ['no key', { key: node.cert }, /^--tls-key \S+key.pem has no key in PEM: give a file with the private key /],
    ['the key of another', { key: authority.issue('1').key }, /^--tls-key \S+ does not belong to --tls-cert \S+: /],
    ['one that has expired', authority.issue('1', ['1'], { days: -1 }), /^--tls-cert \S+ expired on 20\d\d-\d\d-\d\dT/],
    [
      'that of another node',
      authority.issue('2'),
      /^--tls-cert \S+ is not this node's: it does not name node "1" but "2"$/,
    ],
    ['that of a client', authority.issue('1', [], { kind: 'client' }), /is not this node's: it is for clients only/],
  ])('an error names the file and what to do: %s', async (_, wrong, message) => {
    await expect(openTlsFiles(written({ ...node, ...wrong }), { nodeId: '1' })).rejects.toThrow(message);
  });

  test.each(['ca', 'cert', 'key'])('a secret in the place of a name is not shown: %s', async (part) => {
    const file = { name: 'FLAG', path: Buffer.from(node.key).toString('base64').repeat(2) };
    await expect(openTlsFiles({ ...written(node), [part]: file })).rejects.toThrow(
      /^FLAG is no name of a file that can be read \(E[A-Z]+\): give the name of a file with [a-z' ]+$/,
    );
    expect(describeOpenFile(file)).toBeUndefined();
  });

  test('an authority that has expired may stay beside its successor', async () => {
    const old = makeAuthority('old', -1).ca;
    const both = await openTlsFiles(written({ ...node, ca: old + node.ca }));
    expect(Buffer.from(both.ca).toString()).toBe(old + node.ca);
    await expect(openTlsFiles(written({ ...node, ca: old }))).rejects.toThrow(/^--tls-ca \S+ expired on /);
  });

  test('warns of a key that everybody can read, and of a host that is not named', async () => {
    const names = written(node);
    const files = await openTlsFiles(names, { nodeId: '1' });
    expect(files.describeRisks('host-1')).toEqual([]);
    chmodSync(names.key.path, 0o644);
    expect(files.describeRisks('10.0.0.1')).toEqual([
      `--tls-key ${names.key.path} can be read by every user of this machine: chmod 600 ${names.key.path}`,
      `--tls-cert ${names.cert.path} does not name 10.0.0.1: clients that connect there reject it`,
    ]);
  });

  test('files that could not be used are tried again, and the reason is logged once', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
    const files = await openTlsFiles(written(authority.issue('1', ['1'], { days: 100 })));
    const now = Date.now();
    const log: string[] = [];
    const stop = files.watch((level, message) => void log.push(`${level} ${message}`));
    vi.setSystemTime(now + 12 * 3_600_000);
    written(authority.issue('1', ['1'], { days: 100 }));
    vi.setSystemTime(now);
    const looksUntil = async (lines: number, count: number): Promise<void> =>
      vi.waitFor(() => {
        vi.advanceTimersByTime(count * 1000);
        expect(log).toHaveLength(lines);
      }, 5000);
    await looksUntil(1, 5);
    vi.setSystemTime(now + 13 * 3_600_000);
    await looksUntil(2, 1);
    expect(log).toEqual([
      expect.stringMatching(/^error .* is not valid before /),
      expect.stringMatching(/^info read new/),
    ]);
    stop();
  });

  test('new files are used when they have changed, also where a link leads, and bad ones are not', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const log: string[] = [];
    const says = async (line: RegExp): Promise<void> =>
      vi.waitFor(() => {
        vi.advanceTimersByTime(1000);
        expect(log.at(-1)).toMatch(line);
      }, 10_000);
    const folders = ['one', 'two', 'three'];
    for (const folder of folders) mkdirSync(join(directory, folder));
    const link = (folder: string): void => {
      symlinkSync(folder, join(directory, 'new'));
      renameSync(join(directory, 'new'), join(directory, 'data'));
    };
    const renewed = authority.issue('1', ['1', 'host-1'], { days: 100 });
    written(node, 'one');
    written({ ...renewed, key: node.key }, 'two');
    written(renewed, 'three');
    link('one');
    const at = (part: string): TlsFileNames['ca'] => ({
      name: `--tls-${part}`,
      path: join(directory, 'data', `${part}.pem`),
    });
    const files = await openTlsFiles({ ca: at('ca'), cert: at('cert'), key: at('key') }, { nodeId: '1' });
    const stop = files.watch((level, message) => void log.push(`${level} ${message}`));
    expect(log).toEqual([
      expect.stringMatching(/^warn --tls-cert \S+ expires on .*: replace the file, it is read anew$/),
    ]);
    const inUse = (): string => Buffer.from(files.cert).toString();

    link('two');
    await says(/^error the earlier certificates stay in use: --tls-key \S+ does not belong to /);
    expect(inUse()).toBe(node.cert);

    link('three');
    await says(/^info read new certificates, for new connections$/);
    expect(inUse()).toBe(renewed.cert);
    stop();
  });
});
