import { expect, test } from 'vitest';
import { addressesOf } from '../src/commands/administer.js';
import type { AdministeredCluster } from '../src/commands/administer.js';
import { parseServers } from '../src/flags/addresses.js';
import { readConfigure } from '../src/flags/configure-request.js';
import { readMembers } from '../src/flags/members-request.js';
import type { CommonOptions } from '../src/flags/options.js';

const ids = ['web:1', 'web/1', '_web', 'wéb 1', 'a@b', 'x'.repeat(100), 'YQ==', 'a,b', 'constructor'];

test.each(ids)('every command accepts the ID %s', async (id) => {
  const inList = id.replaceAll(',', '\\,');
  expect(parseServers(`${inList}=h:1, 2 = h:2,`)).toEqual(['h:1', 'h:2']);
  const addresses = { [id]: 'h:1' };
  expect(readMembers(['add', `${inList}=h:1`])).toMatchObject({ change: { add: [id], addresses } });
  expect(readMembers(['remove', `${inList},2`])).toMatchObject({ change: { remove: [id, '2'] } });
  expect(readMembers(['replace', inList, 'web:9=h:9'])).toMatchObject({ change: { remove: [id], add: ['web:9'] } });
  expect(readConfigure([id.replaceAll('=', '\\='), 'max-pending=1'], false).server).toBe(id);

  const status = async (address: string) => ({ id: address === 'h:1' ? id : '2', membership: { index: 1, addresses } });
  const client = { status } as unknown as AdministeredCluster;
  const options = { addresses: ['h:2'] } as unknown as CommonOptions;
  expect(await addressesOf(id, client, options)).toEqual(['h:1']);
  expect(await addressesOf('h:3', client, options)).toEqual(['h:3']);
});

test('an ID is resolved without waiting for other servers', async () => {
  const status = async (address: string) =>
    address === 'h:1' ? new Promise(() => {}) : { id: '2', membership: { index: 1, addresses: {} } };
  const options = { addresses: ['h:1', 'h:2'] } as unknown as CommonOptions;
  expect(await addressesOf('2', { status } as unknown as AdministeredCluster, options)).toEqual(['h:2']);
});

test('members that are not separated by commas are not taken for an ID', () => {
  expect(() => parseServers('1=h:1 2=h:2')).toThrow('separate nodes with commas');
  expect(() => readMembers(['add', '4=h:4;5=h:5'])).toThrow('separate nodes with commas');
});
