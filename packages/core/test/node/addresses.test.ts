import { describe, expect, test } from 'vitest';
import { peerAddresses, validateAddresses } from '../../src/node/membership/addresses.js';
import type { Configuration, MembershipChange } from '../../src/index.js';

const configuration = (voters: string[], addresses: Record<string, string>): Configuration => ({
  voters,
  outgoing: [],
  learners: [],
  stores: {},
  returning: [],
  addresses,
});

describe('the addresses reported for members', () => {
  test('are those of the configuration, and those given by the operator', () => {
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

  test('are those given by the operator while the configuration has none', () => {
    expect([...peerAddresses(configuration(['1'], {}), { '1': 'flag:1' }).addresses]).toEqual([['1', 'flag:1']]);
    expect([...peerAddresses(configuration(['1'], {})).addresses]).toEqual([]);
  });

  test('are those given by the operator for a node that has lost its log: it shows the others where it is', () => {
    const given = { '1': 'flag:1', '2': 'flag:2' };
    expect(Object.fromEntries(peerAddresses(configuration([], {}), given).addresses)).toEqual(given);
  });
});

describe('the validation of addresses in a membership change', () => {
  const present = configuration(['1', '2', '3'], {
    '1': '127.0.0.1:7001',
    '2': '[fd00::2]:7001',
    '3': 'Host-3:7001',
  });

  test.each<[string, MembershipChange, string]>([
    ['is at several addresses', { addresses: { 4: 'A:1,5=B:2' } }, 'node 4 cannot be reached at "A:1,5=B:2"'],
    ['is at no port', { addresses: { 4: 'host' } }, 'write host:port or [ipv6]:port'],
    ['is at port 0', { addresses: { 4: 'host:0' } }, 'node 4 cannot be reached'],
    ['is beyond the ports', { addresses: { 4: 'host:65536' } }, 'node 4 cannot be reached'],
    ['is at every address', { addresses: { 4: '0.0.0.0:7001' } }, 'as others dial it'],
    ['takes the address of another', { addresses: { 2: 'host-3:7001' } }, 'node 3 is at Host-3:7001: node 2 needs'],
    ['takes it by another name', { addresses: { 4: 'localhost:7001' } }, 'node 1 is at 127.0.0.1:7001'],
    ['comes from nowhere', { add: ['4'] }, 'node 4 is no member, and its address is not known'],
    ['shares one with another new one', { addresses: { 4: 'h:1', 5: 'h:1' } }, 'node 5 is at h:1'],
  ])('rejects a member that %s', (_, change, message) => {
    expect(validateAddresses(change, present)).toContain(message);
  });

  test.each<[string, MembershipChange]>([
    ['may become something else', { learners: ['1'] }],
    ['may stay', { addresses: { 1: '127.0.0.1:7001' } }],
    ['may come in the place of one that leaves', { remove: ['1'], addresses: { 4: '127.0.0.1:7001' } }],
    ['may change places', { addresses: { 1: 'host-3:7001', 3: '127.0.0.1:7001' } }],
  ])('accepts that a member %s', (_, change) => {
    expect(validateAddresses(change, present)).toBeUndefined();
  });
});
