import { describe, expect, test } from 'vitest';
import { peerAddresses, validateAddresses } from '../../../src/node/membership/addresses.js';
import type { Configuration, MembershipChange } from '../../../src/index.js';

const configuration = (voters: string[], addresses: Record<string, string>): Configuration => ({
  voters,
  outgoing: [],
  learners: [],
  stores: {},
  returning: [],
  addresses,
});

describe('peerAddresses', () => {
  test('returns the configured addresses, with the bootstrap addresses as fallbacks', () => {
    const { addresses, others } = peerAddresses(configuration(['1', '2'], { '1': 'log:1', '2': 'log:2' }), {
      '1': 'log:1',
      '2': 'flag:2',
      '3': 'flag:3',
    });
    expect([...addresses]).toEqual([
      ['1', 'log:1'],
      ['2', 'log:2'],
    ]);
    expect(others.get('2')).toEqual(['flag:2']);
    expect(others.has('3')).toBe(false);
  });

  test('returns the bootstrap addresses while the configuration has none', () => {
    expect([...peerAddresses(configuration(['1'], {}), { '1': 'flag:1' }).addresses]).toEqual([['1', 'flag:1']]);
    expect([...peerAddresses(configuration(['1'], {})).addresses]).toEqual([]);
  });

  test('returns all bootstrap addresses for a node that lost its log, so that it can announce itself', () => {
    const given = { '1': 'flag:1', '2': 'flag:2' };
    expect(Object.fromEntries(peerAddresses(configuration([], {}), given).addresses)).toEqual(given);
  });
});

describe('validateAddresses', () => {
  const current = configuration(['1', '2', '3'], {
    '1': '127.0.0.1:7001',
    '2': '[fd00::2]:7001',
    '3': 'Host-3:7001',
  });

  test.each<[string, MembershipChange, string]>([
    ['has several addresses', { addresses: { 4: 'A:1,5=B:2' } }, 'invalid address "A:1,5=B:2" for node 4'],
    ['has no port', { addresses: { 4: 'host' } }, 'must be a host:port or [ipv6]:port'],
    ['has port 0', { addresses: { 4: 'host:0' } }, 'invalid address "host:0" for node 4'],
    ['has a port out of range', { addresses: { 4: 'host:65536' } }, 'invalid address "host:65536" for node 4'],
    ['has a wildcard address', { addresses: { 4: '0.0.0.0:7001' } }, 'that other nodes can connect to'],
    [
      "uses another member's address",
      { addresses: { 2: 'host-3:7001' } },
      'node 2 needs a unique address: Host-3:7001 is already used by node 3',
    ],
    [
      "uses an alias of another member's address",
      { addresses: { 4: 'localhost:7001' } },
      '127.0.0.1:7001 is already used by node 1',
    ],
    ['is new and has no address', { add: ['4'] }, 'cannot add node 4: a new member needs an address'],
    [
      'shares an address with another new member',
      { addresses: { 4: 'h:1', 5: 'h:1' } },
      'h:1 is already used by node 5',
    ],
  ])('rejects a member that %s', (_, change, message) => {
    expect(validateAddresses(change, current)).toContain(message);
  });

  test.each<[string, MembershipChange]>([
    ['changes its role', { learners: ['1'] }],
    ['keeps its address', { addresses: { 1: '127.0.0.1:7001' } }],
    ['takes over the address of a removed member', { remove: ['1'], addresses: { 4: '127.0.0.1:7001' } }],
    ['swaps addresses with another member', { addresses: { 1: 'host-3:7001', 3: '127.0.0.1:7001' } }],
  ])('accepts a member that %s', (_, change) => {
    expect(validateAddresses(change, current)).toBeUndefined();
  });
});
