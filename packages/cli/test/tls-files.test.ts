import { chmodSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeOpenFile, openTlsFiles, readTlsFlags } from '@raft/cli/internal';
import type { TlsFileNames } from '@raft/cli/internal';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { makeAuthority } from '../../../tests/support/certificates.js';
import type { Certificate } from '../../../tests/support/certificates.js';
import { temporaryDirectory } from '../../../tests/support/cleanup.js';

const authority = makeAuthority('ours', 365);
const node = authority.issue('1', ['1', 'host-1']);
let directory: string;

beforeEach(() => void (directory = temporaryDirectory()));
afterEach(() => {
  vi.useRealTimers();
});

/** Writes the PEM files and returns their paths, labeled with the server's flag names. */
function written({ ca, cert, key }: Certificate, folder = ''): TlsFileNames {
  const named = (part: string, text: string): TlsFileNames['ca'] => {
    const path = join(directory, folder, `${part}.pem`);
    writeFileSync(path, text, { mode: 0o600 });
    return { name: `--tls-${part}`, path };
  };
  return { ca: named('ca', ca), cert: named('cert', cert), key: named('key', key) };
}

describe('certificates from files', () => {
  test('requires all three flags or none', () => {
    expect(readTlsFlags(() => undefined)).toBeUndefined();
    const only = (flag: string) => (asked: string) => (asked === flag ? { name: `--${flag}`, path: 'x' } : undefined);
    expect(() => readTlsFlags(only('tls-key'))).toThrow(
      'incomplete TLS configuration: got only --tls-key; add --tls-ca with the CA certificate and --tls-cert with the certificate to present',
    );
  });

  test.each<[string, Partial<Certificate>, RegExp]>([
    [
      'no certificate',
      { cert: 'nonsense' },
      /^--tls-cert \S+cert.pem does not contain a PEM certificate; specify a file with /,
    ],
    [
      'a key instead of a certificate',
      { cert: node.key },
      /^--tls-cert \S+cert.pem does not contain a PEM certificate \(it contains a private key\); /,
    ],
    [
      'no key',
      { key: node.cert },
      /^--tls-key \S+key.pem does not contain a PEM key \(it contains a certificate\); specify a file with the private key /,
    ],
    ['a mismatched key', { key: authority.issue('1').key }, /^--tls-key \S+ does not match --tls-cert \S+; /],
    [
      'an expired certificate',
      authority.issue('1', ['1'], { days: -1 }),
      /^--tls-cert \S+ expired on 20\d\d-\d\d-\d\dT/,
    ],
    [
      "another node's certificate",
      authority.issue('2'),
      /^--tls-cert \S+ cannot be used by this node: it is not valid for node "1" \(names: "2"\); a node certificate needs /,
    ],
    [
      'a client certificate',
      authority.issue('1', [], { kind: 'client' }),
      /cannot be used by this node: it is for clients only/,
    ],
  ])('names the file and the problem in the error for %s', async (_, wrong, message) => {
    await expect(openTlsFiles(written({ ...node, ...wrong }), { nodeId: '1' })).rejects.toThrow(message);
  });

  test.each(['ca', 'cert', 'key'])('does not print a secret that is passed instead of a path: %s', async (part) => {
    const file = { name: 'FLAG', path: Buffer.from(node.key).toString('base64').repeat(2) };
    await expect(openTlsFiles({ ...written(node), [part]: file })).rejects.toThrow(
      /^FLAG is not the path of a readable file \(E[A-Z]+\); specify a file with the (CA )?[a-z ]+$/,
    );
    expect(describeOpenFile(file)).toBeUndefined();
  });

  test('accepts an expired CA if the file also contains a valid one', async () => {
    const old = makeAuthority('old', -1).ca;
    const both = await openTlsFiles(written({ ...node, ca: old + node.ca }));
    expect(Buffer.from(both.ca).toString()).toBe(old + node.ca);
    await expect(openTlsFiles(written({ ...node, ca: old }))).rejects.toThrow(/^--tls-ca \S+ expired on /);
  });

  test('warns about a world-readable key and a host that the certificate does not cover', async () => {
    const names = written(node);
    const files = await openTlsFiles(names, { nodeId: '1' });
    expect(files.describeRisks('host-1')).toEqual([]);
    chmodSync(names.key.path, 0o644);
    expect(files.describeRisks('10.0.0.1')).toEqual([
      `--tls-key ${names.key.path} is readable by all users; run chmod 600 ${names.key.path}`,
      `--tls-cert ${names.cert.path} is not valid for 10.0.0.1; clients that connect to that host will reject it`,
    ]);
  });

  test('retries files that failed to load and logs the reason once', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
    const files = await openTlsFiles(written(authority.issue('1', ['1'], { days: 100 })));
    const now = Date.now();
    const log: string[] = [];
    const stop = files.watch((level, message) => void log.push(`${level} ${message}`));
    vi.setSystemTime(now + 12 * 3_600_000);
    written(authority.issue('1', ['1'], { days: 100 }));
    vi.setSystemTime(now);
    const pollUntil = async (lines: number, count: number): Promise<void> =>
      vi.waitFor(() => {
        vi.advanceTimersByTime(count * 1000);
        expect(log).toHaveLength(lines);
      });
    await pollUntil(1, 5);
    vi.setSystemTime(now + 13 * 3_600_000);
    await pollUntil(2, 1);
    expect(log).toEqual([
      expect.stringMatching(/^error .* is not valid before /),
      expect.stringMatching(/^info reloaded/),
    ]);
    stop();
  });

  test('reloads changed files, including through a symlink, and ignores invalid ones', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const log: string[] = [];
    const expectLog = async (line: RegExp): Promise<void> =>
      vi.waitFor(() => {
        vi.advanceTimersByTime(1000);
        expect(log.at(-1)).toMatch(line);
      });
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
      expect.stringMatching(
        /^warn --tls-cert \S+ expires on .*; renew it, and restart the server if the file is a copy that does not update$/,
      ),
    ]);
    const inUse = (): string => Buffer.from(files.cert).toString();

    link('two');
    await expectLog(/^error cannot reload TLS certificates, keeping the previous ones: --tls-key \S+ does not match /);
    expect(inUse()).toBe(node.cert);

    link('three');
    await expectLog(/^info reloaded TLS certificates for new connections$/);
    expect(inUse()).toBe(renewed.cert);
    stop();
  });
});
