import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { startDnsServer } from '../../../tests/support/dns-server.js';
import { createDiscovery } from '../src/discovery/discovery.js';
import { defaultListen, findOwnAddress } from '../src/discovery/own-address.js';
import { isConstant } from '../src/discovery/source.js';
import { searchedNames } from '../src/link/resolver-config.js';

const server = await startDnsServer();
const usualServers = dns.getServers();
dns.setServers([server.address]);
afterAll(() => {
  dns.setServers(usualServers);
  server.close();
});

const loopback6 = '0:0:0:0:0:0:0:1';
server.names
  .set('four.test', ['127.0.0.3', '127.0.0.2'])
  .set('six.test', [loopback6])
  .set('mixed.test', ['127.0.0.2', '127.0.0.3', loopback6])
  .set('dual.test', ['127.0.0.2', loopback6])
  .set('broken.test', 'failure')
  .set('silent.test', 'silence');

describe('a lookup', () => {
  test.each([
    ['four.test:1', ['127.0.0.2:1', '127.0.0.3:1']],
    ['six.test:1', ['[::1]:1']],
    ['mixed.test:1', ['127.0.0.2:1', '127.0.0.3:1', '[::1]:1']],
    ['dual.test:1', ['127.0.0.2:1']],
    [' 127.0.0.3:1, four.test:1,[::1]:2, ', ['127.0.0.2:1', '127.0.0.3:1', '[::1]:2']],
    ['six.test:1,absent.test:1', ['[::1]:1']],
    ['six.test:1,broken.test:1', ['[::1]:1', 'broken.test:1']],
  ])('of %j finds %j', async (source, found) => {
    expect(await createDiscovery(source)()).toEqual(found);
  });

  test('uses IPv6 for a dual-stack name if the instance listens on an IPv6 address', async () => {
    expect(await createDiscovery('dual.test:1', { listen: '[::1]:1' })()).toEqual(['[::1]:1']);
    expect(await createDiscovery('dual.test:1', { listen: '[::]:1' })()).toEqual(['127.0.0.2:1']);
  });

  test('sees changed records, and resolves the names that a function returns', async () => {
    const lookUp = createDiscovery(async () => ['changing.test:1']);
    for (const host of ['127.0.0.4', '127.0.0.5']) {
      server.names.set('changing.test', [host]);
      expect(await lookUp()).toEqual([`${host}:1`]);
    }
  });

  test('reads the hosts file', async ({ skip }) => {
    if (process.platform === 'win32') skip('the hosts file of Windows does not list localhost');
    expect(await createDiscovery('localhost:1')()).toContain('127.0.0.1:1');
  });

  const ports = Array.from({ length: 257 }, (_, index) => index + 1);
  test.each([
    ['cannot resolve absent.test: host not found', 'absent.test:1'],
    ['cannot resolve broken.test: queryA ESERVFAIL', 'broken.test:1'],
    ['the discover function failed: denied', () => Promise.reject(new Error('denied'))],
    ['invalid result of discover: must be an array of addresses, got a string', () => 'a:1' as never],
    ['invalid result of discover: too many addresses', () => ports.map((port) => `127.0.0.1:${port}`)],
    [
      'too many addresses (257; the limit is 256)',
      ['four.test:1', ...ports.slice(2).map((port) => `127.0.0.1:${port}`)],
    ],
  ])('fails with "%s"', async (message, source) => {
    await expect(createDiscovery(source, { timeoutMs: 30_000 })()).rejects.toThrow(message);
  });

  test.each([['silent.test:1'], [() => new Promise<never>(() => {})]])('ends if %s hangs', async (source) => {
    await expect(createDiscovery(source, { timeoutMs: 20 })()).rejects.toThrow('no response within 20 ms');
    const closing = new AbortController();
    const lookup = createDiscovery(source, { signal: closing.signal })();
    setImmediate(() => closing.abort());
    await expect(lookup).rejects.toThrow('discovery was canceled');
  });
});

test('search domains follow ndots', () => {
  const search = ['search', 'svc.local', 'local'];
  expect(searchedNames('a', [search])).toEqual(['a.svc.local', 'a.local', 'a']);
  expect(searchedNames('a.b', [search])).toEqual(['a.b', 'a.b.svc.local', 'a.b.local']);
  expect(searchedNames('a.b', [search, ['options', 'ndots:5']])).toEqual(['a.b.svc.local', 'a.b.local', 'a.b']);
  expect(searchedNames('a.b.', [search])).toEqual(['a.b.']);
});

describe('the own address', () => {
  function useInterfaces(...hosts: string[]): void {
    const eth0 = hosts.map((address) => ({ address }) as os.NetworkInterfaceInfo);
    const spy = vi.spyOn(os, 'networkInterfaces').mockReturnValue({ eth0 });
    syncBuiltinESMExports();
    onTestFinished(() => {
      spy.mockRestore();
      syncBuiltinESMExports();
    });
  }
  const logger = (): void => expect.unreachable();

  test('is the listen address unless that is a wildcard', async () => {
    expect((await findOwnAddress('four.test:1', '127.0.0.9:2', logger)).address).toBe('127.0.0.9:2');
  });

  test('is on the route to a discovered instance', async () => {
    expect((await findOwnAddress('127.0.0.1:1', '0.0.0.0:2', logger)).address).toBe('127.0.0.1:2');
  });

  test('is the only address of the machine if nothing is discovered', async () => {
    useInterfaces('127.0.0.1', '169.254.0.1', '192.0.2.7', '2001:db8::7');
    expect((await findOwnAddress('absent.test:1', '0.0.0.0:2', logger)).address).toBe('192.0.2.7:2');
  });

  test('waits for discovery if the machine has several', async () => {
    useInterfaces('192.0.2.7', '192.0.2.8');
    const results = [[], ['127.0.0.1:1']];
    expect((await findOwnAddress(() => results.shift()!, '0.0.0.0:2', logger)).address).toBe('127.0.0.1:2');
  });

  test('is corrected by later lookups, but not by weaker evidence', async () => {
    useInterfaces('192.0.2.7');
    const log = vi.fn();
    const own = await findOwnAddress(() => [], '0.0.0.0:2', log);
    const after = async (...found: string[]): Promise<string> => own.correct(found).then(() => own.address);
    useInterfaces('192.0.2.7', '192.0.2.8');
    expect(await after()).toBe('192.0.2.7:2');
    expect(await after('127.0.0.1:1')).toBe('127.0.0.1:2');
    expect(await after('127.0.0.1:1', '192.0.2.8:1')).toBe('192.0.2.8:2');
    expect(await after('192.0.2.7:1', '192.0.2.8:1')).toBe('192.0.2.8:2');
    expect(await after('127.0.0.1:1')).toBe('192.0.2.8:2');
    // The interface is gone.
    useInterfaces('192.0.2.7');
    expect(await after('127.0.0.1:1')).toBe('127.0.0.1:2');
    expect(log.mock.calls.map((call) => call[2].event)).toEqual(Array(3).fill('address_corrected'));
  });

  test('listens on IPv6 only if the machine has it', () => {
    useInterfaces('127.0.0.1');
    expect(defaultListen('a:7,b:7')).toBe('0.0.0.0:7');
    useInterfaces('127.0.0.1', '::1');
    expect(defaultListen('a:7')).toBe('[::]:7');
  });
});

test('only a list of IP addresses is constant', () => {
  const sources = ['10.0.0.1:1,[::1]:2', '10.0.0.1:1,app:1', async () => ['10.0.0.1:1']];
  expect(sources.map(isConstant)).toEqual([true, false, false]);
});
